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
#include "checker/formats/derived/order_of_times.h"
#include "checker/formats/history_reader.h"
#include "checker/formats/history_stream.h"
#include "checker/formats/text/cursor.h"
#include "checker/history.h"
#include "checker/models/initial_value.h"
#include "checker/models/multi_register.h"
#include "checker/models/reported_initial.h"
#include "checker/pipeline/catalogue.h"
#include "checker/pipeline/exercised.h"
#include "checker/pipeline/guess.h"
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

checker::Judge judge_of(const CheckFlags& flags, const Background& background, checker::HistoryStream& history,
                        Assumed& assumed) {
  if (!history.notes().has_real_time) {
    if (flags.model == "auto" || flags.model == "txn" || flags.model == "rw-register")
      return *checker::judge_named("txn");
    throw ConfigError(
        fmt::format("--model {}: {} holds transactions without times; use --model txn", flags.model, history.format()));
  }
  if (flags.model == "auto" && !background.model.empty()) {
    checker::Judge judge = *checker::judge_named(background.model);
    if (!background.may_guarantee_less) judge.weaker = {};
    assumed.why = fmt::format("{}, because {}", judge.name, background.reason);
    return judge;
  }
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
  if (guess.judge->name == "long-fork" && !flags.consistency_model.empty()) return *checker::judge_named("txn");
  assumed.why = std::move(guess.why);
  assumed.stricter = guess.stricter;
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
        throw ConfigError(fmt::format(
            "--transaction-order: `{}` is not an integer; expected EVENT=POSITION pairs, such as 4=1,9=2", word));
      }
      numbers.push_back(number);
    }
  }
  if (numbers.size() % 2 != 0)
    throw ConfigError(
        "--transaction-order: the last event has no position; expected EVENT=POSITION pairs, such as 4=1,9=2");
  std::map<std::uint64_t, std::int64_t> order;
  for (std::size_t i = 0; i < numbers.size(); i += 2) order[static_cast<std::uint64_t>(numbers[i])] = numbers[i + 1];
  return order;
}

checker::Consistency consistency_of(const CheckFlags& flags, const Background& background, bool has_real_time,
                                    std::string& why) {
  const auto explain = [&](const std::string& reason) { why += (why.empty() ? "" : "; ") + reason; };
  if (flags.consistency_model.empty() && !background.consistency_model.empty()) {
    const std::optional<checker::Consistency> recorded = checker::consistency_named(background.consistency_model);
    if (!recorded) {
      throw ConfigError(
          fmt::format("{}: jepsen.log records the consistency model {}, which is not supported; choose one with "
                      "--consistency-model",
                      flags.path, checker::printable(background.consistency_model)));
    }
    explain(fmt::format("{}, because jepsen.log records it", checker::to_string(*recorded)));
    return *recorded;
  }
  if (flags.consistency_model.empty()) {
    if (has_real_time) return checker::Consistency::strict_serializable;
    explain("strong-session-serializable, because the history has sessions but no times");
    return checker::Consistency::strong_session_serializable;
  }
  const checker::Consistency model = *checker::consistency_named(flags.consistency_model);
  if (has_real_time || checker::promised_order(model) != checker::PromisedOrder::real_time) return model;
  throw ConfigError(
      fmt::format("--consistency-model {}: this history has no times, so real-time order cannot be checked; use a "
                  "model such as strong-session-serializable",
                  flags.consistency_model));
}

// The judge with the consistency model that the flags promise; flags that belong to another judge are refused.
checker::Judge as_promised(checker::Judge judge, const CheckFlags& flags, const Background& background,
                           bool has_real_time, Assumed& assumed) {
  const bool claims =
      flags.linearizable_keys || flags.sequential_keys || flags.wfr_keys || !flags.transaction_order.empty();
  if ((claims || !flags.consistency_model.empty()) && judge.name != "txn") {
    throw ConfigError(
        fmt::format("--consistency-model, --transaction-order and the --*-keys flags apply only to transactions, but "
                    "the model is {}; remove these flags, or pass --model txn",
                    judge.name));
  }
  if ((flags.total_amount || !flags.accounts.empty() || flags.negative_balances) && judge.name != "bank") {
    throw ConfigError(
        fmt::format("--total-amount, --accounts and --negative-balances apply only to the bank model, but the model is "
                    "{}; remove these flags, or pass --model bank",
                    judge.name));
  }
  if (judge.name == "txn") {
    checker::TransactionPromise promise{.model = consistency_of(flags, background, has_real_time, assumed.why),
                                        .has_real_time = has_real_time};
    promise.options = {.claims = {.sequential_keys = flags.sequential_keys,
                                  .linearizable_keys = flags.linearizable_keys,
                                  .given = given_order(flags.transaction_order)},
                       .others_wrote_too = claims,
                       .starts_empty = assumed.starts_empty && !claims};
    judge.promise = checker::to_string(promise.model);
    judge.event_check = [promise] { return checker::transaction_judge(promise); };
  }
  if (judge.name == "bank") {
    const checker::BankRules rules{.total = flags.total_amount ? flags.total_amount : background.total_amount,
                                   .accounts = {flags.accounts.begin(), flags.accounts.end()},
                                   .may_be_negative = flags.negative_balances || background.negative_balances};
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
  const std::optional<checker::InitialValue> seen =
      assumed.starts_empty ? std::nullopt : checker::initial_value(history, model);
  if (seen) assumed.options.initial = seen->value;
  assumed.begins_differ = seen && !seen->agreed;
  assumed.initial = checker::to_string(assumed.options.initial);
  if (seen) assumed.initial += fmt::format(" (inferred from the value observed at event {})", seen->event);
}

Assumed assumed(const CheckFlags& flags, const Background& background, checker::HistoryStream& history) {
  Assumed out;
  checker::LinearizableOptions& options = out.options;
  lend_machine(options);  // first, because the guess takes time and memory as well
  const bool starts_empty = background.starts_empty || history.notes().starts_empty;
  out.starts_empty = starts_empty && flags.initial.empty();
  out.judge =
      as_promised(judge_of(flags, background, history, out), flags, background, history.notes().has_real_time, out);
  options.failed_cas = flags.failed_cas == "observes"  ? checker::FailedCas::observes
                       : flags.failed_cas == "ignored" ? checker::FailedCas::ignored
                                                       : checker::FailedCas::by_error;
  options.nil_reads_say_nothing =
      flags.nil_reads == "auto" ? history.nil_reads_say_nothing() && !starts_empty : flags.nil_reads == "ignored";
  options.time_limit =
      std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::duration<double>(flags.time_limit));
  options.memory_limit = flags.memory_limit << 20;
  options.cancelled = [] { return interrupted_at.load() != 0; };
  out.read_as = history.format();
  if (!flags.initial.empty()) out.reported = checker::parse_value(flags.initial);
  if (out.starts_empty && out.judge.name.ends_with("set")) out.reported = checker::List();
  if (out.starts_empty && out.judge.name.ends_with("counter")) out.reported = 0;
  if (out.judge.model) settle_initial(out, history);
  return out;
}

// A valid verdict must say if reads of nil were left out of it.
void report_ignored_reads(checker::Finding& finding, const checker::LinearizableOptions& options,
                          checker::HistoryStream& history) {
  if (finding.verdict != checker::Verdict::valid || !options.nil_reads_say_nothing || options.initial.is_nil()) return;
  std::size_t ignored = 0;
  history.rewind();
  for (auto batch = history.next(); !batch.empty(); batch = history.next()) {
    for (const checker::CompactEvent& event : batch) {
      if (event.type != checker::EventType::ok) continue;
      if (checker::verb::reads(event.f) && event.value.is_nil()) ++ignored;
      if (options.model != checker::ModelName::multi_register || !event.value.is_named()) continue;
      const auto accesses = checker::register_accesses(event.f, history.vocabulary().named(event.value));
      if (accesses && std::ranges::any_of(*accesses, [](const auto& one) { return !one.writes && one.value.is_nil(); }))
        ++ignored;
    }
  }
  history.rewind();
  if (ignored == 0) return;
  finding.summary += fmt::format("; {} {} of nil not checked", ignored, ignored == 1 ? "read" : "reads");
  finding.details.emplace_back(
      "Knossos treats a read of nil as a read of an unknown value. If nil means that the value is missing, pass "
      "--nil-reads checked.");
}

checker::LinearizableResult judged_by(const checker::Judge& judge, Assumed& assumed, checker::HistoryStream& history) {
  if (judge.model) {
    assumed.options.model = *judge.model;
    checker::LinearizableResult result = checker::check_linearizable(history, assumed.options);
    report_ignored_reads(result.finding, assumed.options, history);
    return result;
  }
  const checker::Value* reported = assumed.reported ? &*assumed.reported : nullptr;
  EventJudgement judgement =
      with_initial(assumed.reported, [&] { return judge_events(history, judge, assumed.options, reported); });
  assumed.initial = judgement.initially;
  return std::move(judgement.result);
}

std::string depends_on_guarantee(const checker::Judge& stricter, const checker::Judge& weaker) {
  return fmt::format(
      "Whether this is a violation depends on what the system guarantees, which the history does not record. It "
      "violates --model {} ({}), but not --model {} ({}). Pass one of the two to get a definite verdict.",
      stricter.name, stricter.promise, weaker.name, weaker.promise);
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
      finding.details.push_back(fmt::format("The history also violates {}: {}", weaker.name, milder.summary));
    }
    return;
  }
  leave_open(finding, depends_on_guarantee(assumed.judge, weaker));
}

// The other way round: the history suggests a stricter guarantee, such as rising fencing tokens.
void leave_open_if_stricter_fails(checker::Finding& finding, Assumed assumed, checker::HistoryStream& history) {
  if (assumed.stricter.empty()) return;
  const checker::Judge& stricter = *checker::judge_named(assumed.stricter);
  assumed.reported.reset();
  try {
    checker::Finding strict = judged_by(stricter, assumed, history).finding;
    if (strict.verdict != checker::Verdict::invalid) return;
    finding = std::move(strict);
    leave_open(finding, depends_on_guarantee(stricter, assumed.judge));
  } catch (const checker::MalformedHistory& error) {
    finding.details.push_back(fmt::format("The model {} was not checked: {}", stricter.name, error.what()));
  }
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
               "This may not be a violation: the first reads suggest that the keys had different initial values, but "
               "the check assumes one initial value for all keys. Check the keys separately, or specify their common "
               "initial value with --initial.");
  }
  if (finding.verdict == checker::Verdict::valid) leave_open_if_stricter_fails(finding, assumed, history);
  if (finding.verdict != checker::Verdict::valid) return result;
  if (const std::string why = checker::why_nothing_is_proven(history); !why.empty()) {
    finding.verdict = checker::Verdict::not_exercised;
    finding.summary = why;
  }
  return result;
}

// The verdict by the order of the lines stays open if that contradicts the times, by which there is another one.
void leave_open_if_times_disagree(checker::LinearizableResult& result, const CheckFlags& flags,
                                  const Background& background, checker::HistoryStream& history) {
  checker::Finding& finding = result.finding;
  const bool valid = finding.verdict == checker::Verdict::valid;
  if (!valid && finding.verdict != checker::Verdict::invalid) return;
  if (valid && result.operations > most_read_again) return;  // reading all times takes longer than judging
  std::optional<std::string> contradiction = checker::contradiction_of_times(history);
  if (!contradiction) return;
  try {
    const std::unique_ptr<checker::HistoryStream> sorted = checker::in_order_of_times(history);
    Assumed again = assumed(flags, background, *sorted);
    if (judged(again, *sorted).finding.verdict == finding.verdict) return;
  } catch (const checker::MalformedHistory&) {  // a return before its call, or the like
  }
  if (valid) finding.summary = "valid in the order of the lines, but not in the order of their timestamps";
  leave_open(finding, std::move(*contradiction));
}

}  // namespace

void leave_open(checker::Finding& finding, std::string why) {
  finding.verdict = checker::Verdict::unknown;
  finding.details.insert(finding.details.begin(), std::move(why));
}

HistoryAnswer answer_to(const CheckFlags& flags, const Background& background, checker::HistoryStream& history) {
  end_on_interrupt();
  HistoryAnswer answer{.assumptions = assumed(flags, background, history), .result = {}};
  answer.result = judged(answer.assumptions, history);
  leave_open_if_times_disagree(answer.result, flags, background, history);
  return answer;
}

}  // namespace ordeal::harness
