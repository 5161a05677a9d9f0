#include "harness/cli/judge_history.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <charconv>
#include <chrono>
#include <csignal>
#include <map>
#include <optional>
#include <sstream>
#include <stdexcept>
#include <string_view>
#include <utility>
#include <vector>

#include "checker/bank/bank_check.h"
#include "checker/catalogue.h"
#include "checker/exercised.h"
#include "checker/formats/continued_processes.h"
#include "checker/formats/history_reader.h"
#include "checker/formats/history_stream.h"
#include "checker/formats/order_of_times.h"
#include "checker/history.h"
#include "checker/models/guess.h"
#include "checker/models/initial_value.h"
#include "checker/models/reported_initial.h"
#include "checker/sessions/session_check.h"
#include "checker/transactions/transaction_check.h"
#include "harness/check/machine.h"
#include "harness/cli/judge_events.h"
#include "harness/config/config_error.h"
#include "harness/history/open_bytes.h"

namespace ordeal::harness {
namespace {

// Time of the first interrupt, in nanoseconds of the monotonic clock; 0: none yet.
std::atomic<std::int64_t> interrupted_at{0};

// The first interrupt ends the check with what is known by then; another one ends the program. Interrupts that come at
// the same time count as one, because timeout(1) and other programs signal both the process and its group.
void on_interrupt(int) {
  constexpr std::int64_t at_once = 500'000'000;
  timespec time{};
  ::clock_gettime(CLOCK_MONOTONIC, &time);
  const std::int64_t now = std::int64_t{time.tv_sec} * 1'000'000'000 + time.tv_nsec;
  std::int64_t first = 0;
  if (!interrupted_at.compare_exchange_strong(first, now) && now - first > at_once) {
    ::signal(SIGINT, SIG_DFL);
    ::raise(SIGINT);
  }
}

void end_on_interrupt() {
  struct sigaction action = {};
  action.sa_handler = on_interrupt;
  ::sigaction(SIGINT, &action, nullptr);
}

checker::Judge judge_of(const CheckFlags& flags, checker::HistoryStream& history, std::string& why) {
  const bool is_elles = flags.model == "rw-register" || flags.model == "list-append";
  if (flags.model != "auto" && !is_elles) return *checker::judge_named(flags.model);
  checker::JudgeGuess guess = checker::guess_judge(history);
  if (is_elles) {
    // These are Elle's names for transactions; but the second one is also our name for a single list.
    const bool is_single = flags.model == "list-append" && (guess.judge == nullptr || guess.judge->name != "txn");
    return *checker::judge_named(is_single ? "list-append" : "txn");
  }
  if (guess.judge == nullptr) {
    std::vector<std::string_view> names;
    for (const checker::Judge& judge : checker::judges()) names.push_back(judge.name);
    throw ConfigError(fmt::format("{}: {} (--model: {})", shown_name(flags.path), guess.why, fmt::join(names, ", ")));
  }
  why = std::move(guess.why);
  checker::Judge judge = *guess.judge;
  if (!guess.milder.empty()) judge.weaker = guess.milder;
  return judge;
}

// Reads "4=1" or, as Elle prints its map, "{4 1, 5 2}": the transaction of event 4 took effect first.
std::map<std::uint64_t, std::int64_t> given_order(const std::vector<std::string>& texts) {
  std::vector<std::int64_t> numbers;
  for (std::string text : texts) {
    std::replace_if(
        text.begin(), text.end(), [](char c) { return c == '=' || c == ',' || c == '{' || c == '}'; }, ' ');
    std::istringstream words(text);
    for (std::string word; words >> word;) {
      std::int64_t number = 0;
      const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), number);
      if (error != std::errc() || end != word.data() + word.size()) {
        throw ConfigError(fmt::format("--transaction-order: `{}` is no number; write EVENT=PLACE, as 4=1,9=2", word));
      }
      numbers.push_back(number);
    }
  }
  if (numbers.size() % 2 != 0) throw ConfigError("--transaction-order: write EVENT=PLACE, as 4=1,9=2");
  std::map<std::uint64_t, std::int64_t> order;
  for (std::size_t i = 0; i < numbers.size(); i += 2) order[static_cast<std::uint64_t>(numbers[i])] = numbers[i + 1];
  return order;
}

// The judge with the consistency model that the flags promise; flags that belong to another judge are refused.
checker::Judge as_promised(checker::Judge judge, const CheckFlags& flags) {
  const bool claims =
      flags.linearizable_keys || flags.sequential_keys || flags.wfr_keys || !flags.transaction_order.empty();
  if ((claims || !flags.consistency_model.empty()) && judge.name != "txn") {
    throw ConfigError(
        fmt::format("--consistency-model and claims about keys are for transactions, and this history is "
                    "judged by {}; name another one with --model, or leave them out",
                    judge.name));
  }
  if ((flags.total_amount || !flags.accounts.empty() || flags.negative_balances) && judge.name != "bank") {
    throw ConfigError(
        fmt::format("--total-amount, --accounts and --negative-balances are for a bank, and this history is "
                    "judged by {}; name another one with --model, or leave them out",
                    judge.name));
  }
  if (judge.name == "txn") {
    checker::TransactionPromise promise;
    if (!flags.consistency_model.empty()) promise.model = *checker::consistency_named(flags.consistency_model);
    promise.options = {.claims = {.sequential_keys = flags.sequential_keys,
                                  .linearizable_keys = flags.linearizable_keys,
                                  .given = given_order(flags.transaction_order)},
                       .others_wrote_too = claims};
    judge.promise = checker::to_string(promise.model);
    judge.event_check = [promise] { return checker::transaction_judge(promise); };
  }
  if (judge.name == "bank") {
    const checker::BankRules rules{.total = flags.total_amount,
                                   .accounts = {flags.accounts.begin(), flags.accounts.end()},
                                   .may_be_negative = flags.negative_balances};
    judge.event_check = [rules] { return checker::bank_judge(rules); };
  }
  return judge;
}

// Runs `work`, and explains the error if the initial value is impossible.
template <typename Work>
auto with_initial(const std::optional<checker::Value>& reported, const Work& work) {
  try {
    return work();
  } catch (const std::invalid_argument& error) {
    if (!reported) throw;
    throw ConfigError(fmt::format("--initial: {}", error.what()));
  }
}

// For a linearizability model: the initial value that the user gave, or else the one that the history shows.
void settle_initial(Assumed& assumed, checker::HistoryStream& history) {
  const checker::Model& model = checker::model_of(*assumed.judge.model);
  assumed.options.model = model.name;
  if (assumed.reported) {
    assumed.options.initial =
        with_initial(assumed.reported, [&] { return checker::reported_initial(history, model, *assumed.reported); });
    assumed.initial = checker::to_string(assumed.options.initial);
    return;
  }
  const std::optional<checker::InitialValue> seen = checker::initial_value(history, model);
  if (seen) assumed.options.initial = seen->value;
  assumed.begins_differ = seen && !seen->agreed;
  assumed.initial = checker::to_string(assumed.options.initial);
  if (seen) assumed.initial += fmt::format(", which explains what was read at event {}", seen->event);
}

Assumed assumed(const CheckFlags& flags, checker::HistoryStream& history) {
  Assumed out;
  checker::LinearizableOptions& options = out.options;
  lend_machine(options);  // first, because the guess takes time and memory as well
  out.judge = as_promised(judge_of(flags, history, out.why), flags);
  options.failed_cas = flags.failed_cas == "observes"  ? checker::FailedCas::observes
                       : flags.failed_cas == "ignored" ? checker::FailedCas::ignored
                                                       : checker::FailedCas::by_error;
  options.nil_reads_say_nothing = history.nil_reads_say_nothing();
  options.time_limit =
      std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::duration<double>(flags.time_limit));
  options.memory_limit = flags.memory_limit << 20;
  options.cancelled = [] { return interrupted_at.load() != 0; };
  out.read_as = history.format();
  if (!flags.initial.empty()) out.reported = checker::parse_value(flags.initial);
  if (out.judge.model) settle_initial(out, history);
  return out;
}

checker::LinearizableResult judged_by(const checker::Judge& judge, Assumed& assumed, checker::HistoryStream& history) {
  if (judge.model) {
    assumed.options.model = *judge.model;
    return checker::check_linearizable(history, assumed.options);
  }
  const checker::Value* reported = assumed.reported ? &*assumed.reported : nullptr;
  EventJudgement judgement =
      with_initial(assumed.reported, [&] { return judge_events(history, judge, assumed.options, reported); });
  assumed.initial = judgement.initially;
  return std::move(judgement.result);
}

void leave_open(checker::Finding& finding, std::string why) {
  finding.verdict = checker::Verdict::unknown;
  finding.details.insert(finding.details.begin(), std::move(why));
}

// The history does not say which guarantee was promised. So if a weaker one holds, the verdict stays open.
void leave_open_if_weaker_holds(checker::Finding& finding, Assumed& assumed, checker::HistoryStream& history) {
  if (assumed.why.empty() || assumed.judge.weaker.empty()) return;
  const checker::Judge& weaker = *checker::judge_named(assumed.judge.weaker);
  const std::string initial = assumed.initial;
  const checker::Finding milder = judged_by(weaker, assumed, history).finding;
  assumed.initial = initial;
  if (milder.verdict == checker::Verdict::invalid) {
    // Such as a causal reverse, of which a set only says that an element is missing.
    if (milder.summary != finding.summary) {
      finding.details.push_back(fmt::format("This breaks {}, too: {}", weaker.name, milder.summary));
    }
    return;
  }
  leave_open(finding, fmt::format("Whether this is a violation depends on what was promised, which a history does not "
                                  "say. With --model {} ({}) it is one; with --model {} ({}) it is none.",
                                  assumed.judge.name, assumed.judge.promise, weaker.name, weaker.promise));
}

// Asks the stricter judge first, since a history that passes it keeps the weaker promise, too. If it does not pass, the
// finding also says why.
checker::LinearizableResult judged_by_both(Assumed& assumed, checker::HistoryStream& history) {
  Assumed more = assumed;
  more.judge = *checker::judge_named(assumed.judge.stronger);
  settle_initial(more, history);
  checker::LinearizableResult result = judged_by(more.judge, more, history);
  const checker::Finding stronger = std::move(result.finding);
  if (stronger.verdict == checker::Verdict::valid) {
    assumed.initial = more.initial;
    result.finding = checker::implied_by(stronger, std::string(assumed.judge.name));
    return result;
  }
  result = judged_by(assumed.judge, assumed, history);
  checker::tell_stronger(result.finding, stronger);
  return result;
}

checker::LinearizableResult judged(Assumed& assumed, checker::HistoryStream& history) {
  checker::LinearizableResult result =
      assumed.judge.stronger.empty() ? judged_by(assumed.judge, assumed, history) : judged_by_both(assumed, history);
  checker::Finding& finding = result.finding;
  if (finding.verdict == checker::Verdict::invalid) leave_open_if_weaker_holds(finding, assumed, history);
  if (finding.verdict == checker::Verdict::invalid && assumed.begins_differ) {
    leave_open(finding,
               "This may be no violation: each key that was read before it was written began with another value, "
               "and one value was taken for all. Judge the keys one by one, or say with --initial what all of "
               "them began with.");
  }
  if (finding.verdict != checker::Verdict::valid) return result;
  if (const std::string why = checker::why_nothing_is_proven(history); !why.empty()) {
    finding.verdict = checker::Verdict::not_exercised;
    finding.summary = why;
  }
  return result;
}

// The verdict by the order of the lines stays open if that contradicts the times, by which there is another one.
void leave_open_if_times_disagree(checker::LinearizableResult& result, const CheckFlags& flags,
                                  checker::HistoryStream& history) {
  checker::Finding& finding = result.finding;
  const bool valid = finding.verdict == checker::Verdict::valid;
  if (!valid && finding.verdict != checker::Verdict::invalid) return;
  if (valid && result.operations > most_read_again) return;  // reading all times takes longer than judging
  std::optional<std::string> contradiction = checker::contradiction_of_times(history);
  if (!contradiction) return;
  try {
    const std::unique_ptr<checker::HistoryStream> sorted = checker::in_order_of_times(history);
    Assumed again = assumed(flags, *sorted);
    if (judged(again, *sorted).finding.verdict == finding.verdict) return;
  } catch (const checker::MalformedHistory&) {  // a return before its call, or the like
  }
  if (valid) finding.summary = "valid by the order of the lines, and not by their times";
  leave_open(finding, std::move(*contradiction));
}

HistoryAnswer judged_as_it_stands(const CheckFlags& flags, checker::HistoryStream& history) {
  HistoryAnswer answer{.assumptions = assumed(flags, history), .result = {}};
  answer.result = judged(answer.assumptions, history);
  leave_open_if_times_disagree(answer.result, flags, history);
  return answer;
}

}  // namespace

// Clients of other programs go on under the same number after a timeout.
HistoryAnswer answer_to(const CheckFlags& flags, std::unique_ptr<checker::HistoryStream>& history) {
  end_on_interrupt();
  try {
    return judged_as_it_stands(flags, *history);
  } catch (const checker::MalformedHistory&) {
    std::unique_ptr<checker::HistoryStream> other = checker::with_new_processes_after_info(*history);
    if (other == nullptr) throw;
    history = std::move(other);
    return judged_as_it_stands(flags, *history);
  }
}

}  // namespace ordeal::harness
