#include "harness/cli/history_answers.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <stdexcept>
#include <utility>

#include "checker/formats/derived/continued_processes.h"
#include "checker/formats/derived/derived_stream.h"
#include "checker/formats/derived/implied_calls.h"
#include "checker/formats/derived/keyed_values.h"
#include "checker/formats/held_history.h"
#include "checker/history.h"
#include "harness/config/config_error.h"
#include "harness/history/open_bytes.h"
#include "harness/history/recorded_test.h"
#include "workloads/mixed.h"

namespace ordeal::harness {
namespace {

// Maelstrom's workloads, whose objects all start empty, and the model that each is checked with.
constexpr std::pair<std::string_view, std::string_view> maelstrom_workloads[] = {
    {"lin-kv", "cas-register"},        {"broadcast", "eventual-set"},      {"g-set", "eventual-set"},
    {"g-counter", "eventual-counter"}, {"pn-counter", "eventual-counter"}, {"txn-list-append", "txn"},
    {"txn-rw-register", "txn"},        {"unique-ids", "unique-ids"}};

// One entry for each recorded consistency model, and at least one.
std::vector<Background> recorded_backgrounds(const CheckFlags& flags) {
  RecordedTest test = recorded_test(flags.path);
  Background background{.total_amount = test.total_amount, .negative_balances = test.negative_balances};
  for (const auto& [workload, model] : maelstrom_workloads) {
    if (workload != test.workload) continue;
    background.model = model;
    background.reason = fmt::format("the store directory records Maelstrom's workload {}", workload);
    background.starts_empty = true;
  }
  if (test.consistency_models.empty() && checker::consistency_named(test.isolation))
    test.consistency_models = {test.isolation};
  if (test.consistency_models.empty() || !flags.consistency_model.empty()) return {background};
  std::vector<Background> all;
  for (const std::string& model : test.consistency_models) all.emplace_back(background).consistency_model = model;
  return all;
}

// The checks of the workloads in a mixed run of ours; empty: this history is not from such a run.
std::set<std::string_view> checks_of_mixture(checker::HistoryStream& history) {
  const auto checks_within = [&](std::size_t events) {
    std::set<std::string_view> checks;
    history.for_each([&](const checker::Event& event) {
      if (event.process == checker::nemesis_process || event.type != checker::EventType::invoke) return true;
      return !checks.insert(workloads::check_of_event(event)).first->empty() && --events > 0;
    });
    return checks.size() < 2 || checks.contains("") ? std::set<std::string_view>() : checks;
  };
  constexpr std::size_t sample = 10'000;  // so that other histories are not read an extra time
  return checks_within(sample).empty() ? std::set<std::string_view>() : checks_within(SIZE_MAX);
}

HistoryAnswer answer_for_workload(std::string_view check, CheckFlags flags, checker::HistoryStream& history) {
  const checker::Judge& judge = *checker::judge_of_check(check);
  if (judge.name != "txn") flags.consistency_model.clear();
  // A completion need not repeat what identifies its workload, so it goes with its call.
  std::set<checker::Process> open;
  const auto part = checker::selected_events(history, [&](const checker::Event& event) {
    if (event.type != checker::EventType::invoke) return open.contains(event.process);
    open.erase(event.process);
    return workloads::check_of_event(event) == check && open.insert(event.process).second;
  });
  return answer_to(flags,
                   {.model = judge.name,
                    .reason = "the history is from a mixed run",
                    .may_guarantee_less = true,
                    .starts_empty = true},
                   *part);
}

std::vector<HistoryAnswer> answers_for_parts(const CheckFlags& flags, checker::HistoryStream& history) {
  std::vector<HistoryAnswer> parts;
  if (flags.model == "auto") {
    for (const std::string_view check : checks_of_mixture(history))
      parts.push_back(answer_for_workload(check, flags, history));
  }
  if (parts.empty()) {
    for (const Background& background : recorded_backgrounds(flags)) {
      parts.push_back(answer_to(flags, background, history));
      if (parts.back().assumptions.judge.name != "txn") break;
    }
  }
  std::stable_sort(parts.begin(), parts.end(), [](const HistoryAnswer& a, const HistoryAnswer& b) {
    return a.result.finding.verdict > b.result.finding.verdict;
  });
  return parts;
}

// Clients of other programs go on under the same number after a timeout.
HistoryAnswers answers_for_calls(const CheckFlags& flags, std::unique_ptr<checker::HistoryStream> history) {
  HistoryAnswers answers{.history = std::move(history), .parts = {}};
  try {
    answers.parts = answers_for_parts(flags, *answers.history);
  } catch (const checker::MalformedHistory&) {
    answers.history = checker::with_new_processes_after_info(*answers.history);
    if (answers.history == nullptr) throw;
    answers.parts = answers_for_parts(flags, *answers.history);
  }
  return answers;
}

void leave_violations_open(HistoryAnswers& answers, const std::string& why) {
  for (HistoryAnswer& part : answers.parts) {
    if (part.result.finding.verdict == checker::Verdict::invalid) leave_open(part.result.finding, why);
  }
}

HistoryAnswers answers_for_completions(const CheckFlags& flags, const checker::HistoryFile& completions) {
  const auto with_calls = [&](checker::CallTime time) {
    checker::HistoryFile file = completions;
    file.events = checker::with_implied_calls(completions.events, time);
    file.format += ", completions only";
    return answers_for_calls(flags, checker::with_keys(checker::held(std::move(file)),
                                                       *checker::keyed_named(flags.keyed), shown_name(flags.path)));
  };
  HistoryAnswers sequential = with_calls(checker::CallTime::latest);
  if (sequential.verdict() != checker::Verdict::invalid) return sequential;
  HistoryAnswers concurrent = with_calls(checker::CallTime::earliest);
  if (concurrent.verdict() == checker::Verdict::invalid) return concurrent;
  leave_violations_open(sequential,
                        "The history has no invocations. This is a violation if the operations ran one after the "
                        "other, but they may have overlapped. Record the invocations, or choose a model without "
                        "real-time order, such as --consistency-model serializable for transactions.");
  return sequential;
}

HistoryAnswers answers_for_input(const CheckFlags& flags, checker::ByteSource& bytes) {
  std::unique_ptr<checker::HistoryStream> history = open_given_history(bytes, flags);
  if (checker::has_only_completions(*history)) return answers_for_completions(flags, checker::read_in_full(*history));
  return answers_for_calls(flags, std::move(history));
}

}  // namespace

std::unique_ptr<checker::HistoryStream> open_given_history(checker::ByteSource& bytes, const CheckFlags& flags) {
  std::vector<checker::FieldMapping> mappings;
  try {
    for (const std::string& field : flags.fields) mappings.push_back(checker::parse_field_mapping(field));
  } catch (const std::invalid_argument& error) {
    throw ConfigError(fmt::format("--field: {}", error.what()));
  }
  bytes.rewind();
  return checker::open_history(bytes, shown_name(flags.path), *checker::keyed_named(flags.keyed), mappings,
                               checker::ReadMemory(flags.memory_limit << 20));
}

HistoryAnswers answers_to(const CheckFlags& flags, checker::ByteSource& bytes) {
  HistoryAnswers answers = answers_for_input(flags, bytes);
  const checker::HistoryNotes& notes = answers.history->notes();
  if (answers.verdict() == checker::Verdict::invalid && !notes.unread_outcome.empty())
    throw ConfigError(notes.unread_outcome);
  if (answers.verdict() != checker::Verdict::valid || notes.mappings_for_failure.empty()) return answers;
  CheckFlags strict = flags;
  std::vector<std::string> as_failed, as_indeterminate;
  for (const std::string& text : notes.mappings_for_failure) {
    checker::FieldMapping mapping = checker::parse_field_mapping(text);
    std::erase_if(strict.fields,
                  [&](const std::string& one) { return checker::parse_field_mapping(one).path == mapping.path; });
    strict.fields.push_back(text);
    as_failed.push_back(checker::field_flag(mapping));
    mapping.meanings.back().second = "info";
    as_indeterminate.push_back(checker::field_flag(mapping));
  }
  HistoryAnswers if_failed = answers_for_input(strict, bytes);
  if (if_failed.verdict() != checker::Verdict::invalid) return answers;
  leave_violations_open(if_failed,
                        fmt::format("This is a violation if an operation that is reported as unsuccessful had no "
                                    "effect ({}), but not if it may have timed out ({}).",
                                    fmt::join(as_failed, " "), fmt::join(as_indeterminate, " ")));
  return if_failed;
}

}  // namespace ordeal::harness
