#include "checker/pipeline/check_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <unordered_set>
#include <utility>

#include "checker/audit/events.h"
#include "checker/etcd/check_report.h"
#include "checker/formats/derived/derived_stream.h"
#include "checker/formats/derived/event_order.h"
#include "checker/formats/derived/implied_calls.h"
#include "checker/formats/derived/keyed_values.h"
#include "checker/formats/history_stream.h"
#include "checker/history.h"
#include "checker/pipeline/eras.h"
#include "checker/pipeline/exercised.h"

namespace ordeal::checker {
namespace {

void make_unknown(Finding& finding, std::string why) {
  finding.verdict = Verdict::unknown;
  finding.details.insert(finding.details.begin(), std::move(why));
}

// An exception is about the user's input here, so it is passed on.
CheckResult check_as(const Judge& judge, const Assumptions& assumed, HistoryStream& history) {
  CheckSpec spec{.model = judge.first_model(), .weaker_guarantee = std::string(judge.stronger ? judge.name : "")};
  if (judge.event_check) {
    spec.object_check = [&] {
      std::unique_ptr<ObjectCheck> check = judge.event_check();
      check->keep_to(assumed.options);
      if (assumed.known_initial) check->begin_with(*assumed.known_initial);
      return check;
    };
  }
  const Check check(std::move(spec));
  CheckResult result = check.conclude(history, assumed.options);
  const auto rebuilds = [](const Event& event) {
    return operator_action_of(event).value_or(OperatorAction()).rebuilds_cluster();
  };
  if (result.finding.verdict == Verdict::invalid &&
      std::ranges::any_of(history.statistics().fault_events(), rebuilds)) {
    if (auto era = decisive_era(check, history, assumed.options)) result = std::move(era->result);
  }
  if (result.failure) std::rethrow_exception(result.failure);
  return result;
}

std::string depends_on_guarantee(const Judge& stricter, const Judge& weaker) {
  return fmt::format(
      "Whether this is a violation depends on what the system guarantees, which the history does not record. It "
      "violates --model {} ({}), but not --model {} ({}). Pass one of the two to get a definite verdict.",
      stricter.name, stricter.promise, weaker.name, weaker.promise);
}

void compare_with_weaker(Finding& finding, const Assumptions& assumed, HistoryStream& history) {
  if (assumed.why.empty() || assumed.judge.weaker.empty()) return;
  const Judge& weaker = *judge_named(assumed.judge.weaker);
  const Finding other = check_as(weaker, assumed, history).finding;
  if (other.verdict != Verdict::invalid) {
    make_unknown(finding, depends_on_guarantee(assumed.judge, weaker));
  } else if (other.summary != finding.summary) {  // such as a causal reverse, which a set reports as a missing element
    finding.details.push_back(fmt::format("The history also violates {}: {}", weaker.name, other.summary));
  }
}

// The history may suggest a stricter guarantee, such as increasing fencing tokens.
void compare_with_stricter(Finding& finding, Assumptions assumed, HistoryStream& history) {
  if (assumed.stricter.empty()) return;
  const Judge& stricter = *judge_named(assumed.stricter);
  assumed.known_initial.reset();
  try {
    Finding other = check_as(stricter, assumed, history).finding;
    if (other.verdict != Verdict::invalid) return;
    finding = std::move(other);
    make_unknown(finding, depends_on_guarantee(stricter, assumed.judge));
  } catch (const MalformedHistory& error) {
    finding.details.push_back(fmt::format("The model {} was not checked: {}", stricter.name, error.what()));
  }
}

// A pass must not depend on a value that ordeal has only guessed. Without any write, a value can only be the initial
// one.
void question_initial_value(Finding& finding, const Assumptions& assumed, HistoryStream& history) {
  bool has_writes = false;
  history.for_each([&](const Event& event) {
    has_writes = event.process != nemesis_process && !only_observes(event.f);
    return !has_writes;
  });
  if (!has_writes) return;
  finding.summary = "no violation found, but only with a guessed initial state: " + assumed.initial;
  make_unknown(finding, "Pass the real initial value with --initial, such as nil, 0 or [].");
}

CheckedPart check_part(const FileRequest& request, const Background& background, HistoryStream& history) {
  Assumptions assumed = assumptions_for(request, background, history);
  CheckResult result = check_as(assumed.judge, assumed, history);
  if (result.initially) assumed.initial = *result.initially;
  if (result.initially && assumed.judge.empty && !assumed.known_initial)  // the check may have inferred another state
    assumed.has_unusual_initial = result.initially != assumed.judge.event_check()->initially();
  Finding& finding = result.finding;
  if (finding.verdict == Verdict::invalid) compare_with_weaker(finding, assumed, history);
  if (finding.verdict == Verdict::invalid && assumed.begins_differ) {
    make_unknown(finding,
                 "This may not be a violation: the first reads suggest that the keys had different initial values, but "
                 "the check assumes one initial value for all keys. Check the keys separately, or specify their common "
                 "initial value with --initial.");
  }
  if (finding.verdict == Verdict::valid) compare_with_stricter(finding, assumed, history);
  if (finding.verdict == Verdict::valid && assumed.has_unusual_initial)
    question_initial_value(finding, assumed, history);
  if (std::string why = finding.verdict == Verdict::valid ? why_nothing_is_proven(history) : ""; !why.empty()) {
    finding.verdict = Verdict::not_exercised;
    finding.summary = std::move(why);
  }
  return {.assumptions = std::move(assumed), .result = std::move(result)};
}

// The models of the workloads in a mixed run of ours, by the name of their check; empty: this is not such a run.
std::map<std::string_view, const Judge*> models_of_mixture(const FileRequest& request, HistoryStream& history) {
  constexpr std::size_t sample = 10'000;  // invocations, so that a single workload is not read an extra time
  std::map<std::string_view, const Judge*> models;
  if (request.model != nullptr || !request.model_of_event) return models;
  const Judge* last = nullptr;
  std::size_t seen = 0;
  history.for_each([&](const Event& event) {
    if (event.process == nemesis_process || event.type != EventType::invoke) return true;
    last = request.model_of_event(event);
    if (last != nullptr) models.emplace(last->name_in_plans(), last);
    return last != nullptr && (++seen < sample || models.size() > 1);
  });
  if (last == nullptr || models.size() < 2) models.clear();
  return models;
}

CheckedPart check_workload(const Judge* model, FileRequest request, HistoryStream& history) {
  if (model->family != ModelFamily::transactions) request.consistency.reset();
  // A completion need not repeat what identifies its workload, so it goes with its invocation.
  std::set<Process> open;
  const auto part = selected_events(history, [&](const Event& event) {
    if (event.type != EventType::invoke) return open.contains(event.process);
    open.erase(event.process);
    return request.model_of_event(event) == model && open.insert(event.process).second;
  });
  const Background mixed{
      .model = model, .reason = "the history is from a mixed run", .may_guarantee_less = true, .starts_empty = true};
  return check_part(request, mixed, *part);
}

std::vector<CheckedPart> check_load(const FileRequest& request, HistoryStream& history) {
  std::vector<CheckedPart> parts;
  for (const auto& [name, model] : models_of_mixture(request, history))
    parts.push_back(check_workload(model, request, history));
  if (parts.empty()) {
    for (const Background& background : request.backgrounds) {
      parts.push_back(check_part(request, background, history));
      if (parts.back().assumptions.judge.family != ModelFamily::transactions || request.consistency) break;
    }
  }
  return parts;
}

// The models of the steps' keys, and nullptr if there are other operations. Empty: this is not a run of ours.
std::set<const Judge*> models_of_steps(const FileRequest& request, HistoryStream& history) {
  bool is_ours = false;  // other histories are not read an extra time
  history.for_each([&](const Event& first) {
    is_ours = first.process == nemesis_process;
    return false;
  });
  if (!is_ours || !request.model_of_step_key) return {};
  std::set<const Judge*> models;
  std::unordered_set<KeyId> keys;
  for (auto batch = history.next(); !batch.empty(); batch = history.next()) {
    for (const CompactEvent& event : batch) keys.insert(event.key);
  }
  for (const KeyId key : keys)
    models.insert(request.model_of_step_key(history.vocabulary().key_name(key).value_or("")));
  history.rewind();
  return models;
}

// The user's settings describe the load. Only a weaker model of the same operations applies to the steps as well.
CheckedPart check_steps(const Judge* model, const FileRequest& request, HistoryStream& steps) {
  FileRequest own;  // GCC 12 warns wrongly about a designated initializer here
  own.name = request.name;
  own.options = request.options;
  own.begin_check = request.begin_check;
  if (request.model != nullptr && request.model->stronger && request.model->stronger == model->model)
    own.model = request.model;
  return check_part(own, {.model = model, .reason = "a scenario's steps use these keys", .starts_empty = true}, steps);
}

std::vector<CheckedPart> check_parts(const FileRequest& request, HistoryStream& history) {
  std::set<const Judge*> models = models_of_steps(request, history);
  const auto events_of = [&](const Judge* model) {
    return selected_events(
        history, [&, model](const Event& event) { return request.model_of_step_key(event.key.value_or("")) == model; });
  };
  std::vector<CheckedPart> parts;
  if (models.size() < 2) {
    parts = check_load(request, history);
  } else {
    if (models.erase(nullptr) > 0) parts = check_load(request, *events_of(nullptr));
    for (const Judge* model : models) parts.push_back(check_steps(model, request, *events_of(model)));
  }
  std::ranges::stable_sort(parts, std::greater(), [](const CheckedPart& part) { return part.result.finding.verdict; });
  return parts;
}

// nullptr: no process continues after an indeterminate operation, or one has two open operations.
std::unique_ptr<HistoryStream> with_new_processes_after_info(HistoryStream& history) {
  HistoryFile file = read_in_full(history);
  std::map<Process, EventType> previous;
  std::vector<std::int64_t> ranks;
  bool continues = false;
  for (const Event& event : file.events) {
    ranks.push_back(std::ssize(ranks));
    if (event.process == nemesis_process) continue;
    const EventType before =
        std::exchange(previous.try_emplace(event.process, EventType::ok).first->second, event.type);
    if (before == EventType::invoke && event.type == EventType::invoke) return nullptr;
    continues = continues || before == EventType::info;
  }
  return continues && order_events(file, ranks) ? held(std::move(file)) : nullptr;
}

CheckedFile check_reading(const FileRequest& request, std::unique_ptr<HistoryStream> history) {
  CheckedFile checked{.history = std::move(history), .parts = {}};
  try {
    checked.parts = check_parts(request, *checked.history);
  } catch (const MalformedHistory&) {  // clients of other programs keep their number after a timeout
    checked.history = with_new_processes_after_info(*checked.history);
    if (checked.history == nullptr) throw;
    checked.parts = check_parts(request, *checked.history);
  } catch (const std::invalid_argument& error) {
    if (!request.initial) throw;
    throw BadRequest(fmt::format("--initial: {}", error.what()));
  }
  return checked;
}

void make_violations_unknown(CheckedFile& checked, const std::string& why) {
  for (CheckedPart& part : checked.parts) {
    if (part.result.finding.verdict == Verdict::invalid) make_unknown(part.result.finding, why);
  }
}

// Either the lines or the times may misstate the order, so a verdict must hold for both.
CheckedFile check_both_orders(const FileRequest& request, std::unique_ptr<HistoryStream> history) {
  CheckedFile by_lines = check_reading(request, std::move(history));
  const Verdict verdict = by_lines.verdict();
  if (verdict != Verdict::valid && verdict != Verdict::invalid) return by_lines;
  const auto inversion = by_lines.history->statistics().first_inversion();
  if (!inversion) return by_lines;
  if (HistoryFile file = read_in_full(*by_lines.history); order_by_time(file)) {
    file.format += ", with the events numbered in the order of their times";
    CheckedFile by_times = check_reading(request, held(std::move(file)));
    if (by_times.verdict() == verdict) return verdict == Verdict::valid ? std::move(by_lines) : std::move(by_times);
  }
  const std::string& time = by_lines.history->notes().time_field;
  const std::string why = fmt::format(
      "The order of the lines contradicts their timestamps, and the verdict depends on it: event {} has an earlier "
      "timestamp than event {}. To order the events by their timestamps, pass {}. To use the order of the lines, give "
      "that field the role ignore.",
      inversion->second, inversion->first, field_flag({.role = Role::time, .path = time}));
  make_violations_unknown(by_lines, why);
  if (verdict == Verdict::invalid) return by_lines;
  Finding& finding = by_lines.parts.front().result.finding;
  finding.summary = "valid in the order of the lines, but not in the order of their timestamps";
  make_unknown(finding, why);
  return by_lines;
}

// A coarse clock gives consecutive operations of several clients the same time. Each of them gets a check in which it
// keeps its own order.
CheckedFile check_order_of_each_client(const FileRequest& request, CheckedFile checked) {
  const HistoryNotes& notes = checked.history->notes();
  if (checked.verdict() != Verdict::valid) return checked;
  for (const Process process : notes.tied) {
    HistoryFile file = *notes.unordered;
    order_by_time(file, process);
    CheckedFile other = check_reading(request, with_keys(held(std::move(file)), request.keyed, request.name));
    if (other.verdict() != Verdict::valid) return other;
  }
  return checked;
}

CheckedFile check_completions(const FileRequest& request, HistoryStream& history) {
  HistoryFile completions = read_in_full(history);
  if (history.statistics().first_inversion()) order_by_time(completions);
  const auto with_calls = [&](CallTime time) {
    HistoryFile file = completions;
    file.events = with_implied_calls(completions.events, time);
    file.format += ", completions only";
    return check_reading(request, with_keys(held(std::move(file)), request.keyed, request.name));
  };
  CheckedFile sequential = with_calls(CallTime::latest);
  if (sequential.verdict() != Verdict::invalid) return sequential;
  CheckedFile concurrent = with_calls(CallTime::earliest);
  if (concurrent.verdict() == Verdict::invalid) return concurrent;
  make_violations_unknown(sequential,
                          "The history has no invocations. This is a violation if the operations ran one after the "
                          "other, but they may have overlapped. Record the invocations, or choose a model without "
                          "real-time order, such as --consistency-model serializable for transactions.");
  return sequential;
}

// Whether the events may misstate which keys the request changed.
bool has_guessed_events(const etcd::Request& request) {
  const etcd::Command& command = request.command;
  const auto changes = [](const etcd::Access& one) { return one.kind != etcd::Access::Kind::range; };
  return request.outcome == etcd::Request::Outcome::indeterminate &&
         (command.kind == etcd::Command::Kind::revoke || command.on_success.size() > 1 ||
          std::ranges::any_of(command.on_failure, changes));
}

// The events are only a part of the report. They are checked if the report is not valid, because they yield a witness.
CheckedFile check_etcd(FileRequest request, std::unique_ptr<HistoryStream> history) {
  const std::shared_ptr<const etcd::Report> report = history->notes().etcd_report;
  request.backgrounds = {Background{.model = judge_named("kv-revisions"), .reason = "responses include revisions"}};
  Assumptions assumed = assumptions_for(request, request.backgrounds.front(), *history);
  const auto* initial = assumed.options.initial.get_if<std::int64_t>();
  if (request.initial && !request.initial->is_nil() && (initial == nullptr || *initial < 0)) {
    throw BadRequest("--initial: for a report of etcd, the value must be the revision of the empty store");
  }
  Finding finding = etcd::check_report(*report, request.initial && initial != nullptr ? *initial : 1, assumed.options);
  if (finding.verdict != Verdict::valid && !request.initial && initial != nullptr && *initial > 1) {
    Finding from_inferred = etcd::check_report(*report, *initial, assumed.options);
    if (from_inferred.verdict == Verdict::valid) finding = std::move(from_inferred);
  }
  if (finding.verdict == Verdict::valid) {
    CheckResult result{{.finding = std::move(finding), .keys = 1, .engines = {{"revision replay", 1}}}};
    history->for_all([&](const Event& event) { result.operations += event.type == EventType::invoke ? 1 : 0; });
    if (std::ranges::none_of(report->requests, [](const etcd::Request& one) { return one.revision > 0; })) {
      result.finding.verdict = Verdict::not_exercised;
      result.finding.summary = "no read or transaction succeeded";
    }
    return {.history = std::move(history), .parts = {{std::move(assumed), std::move(result)}}};
  }
  CheckedFile checked = check_reading(request, std::move(history));
  Finding& shown = checked.parts.front().result.finding;
  if (shown.verdict == Verdict::invalid &&
      (finding.verdict == Verdict::invalid || std::ranges::none_of(report->requests, has_guessed_events))) {
    shown.details.insert(shown.details.begin(), std::move(finding.summary));
  } else {
    shown = std::move(finding);
  }
  if (report->lacks_requests) make_violations_unknown(checked, "A request that could not be read may explain this.");
  return checked;
}

CheckedFile check_bytes(const FileRequest& request, ByteSource& bytes, Reading reading) try {
  const ReadMemory memory(request.options.memory_limit);
  auto history = open_history(bytes, request.name, request.keyed, request.fields, memory, reading);
  if (history->notes().etcd_report) return check_etcd(request, std::move(history));
  if (has_only_completions(*history)) return check_completions(request, *history);
  return check_order_of_each_client(request, check_both_orders(request, std::move(history)));
} catch (const NeedsMapping&) {
  if (reading == Reading::as_log) throw;
  return check_bytes(request, bytes, Reading::as_log);
}

}  // namespace

CheckedFile check_file(const FileRequest& request, ByteSource& bytes) {
  CheckedFile checked = check_bytes(request, bytes, Reading::by_format);
  const std::string& question = checked.history->notes().question_if_invalid;
  if (checked.verdict() == Verdict::invalid && !question.empty()) throw BadRequest(question);
  if (checked.verdict() == Verdict::valid && !checked.history->notes().omissions.empty()) {
    Finding& finding = checked.parts.front().result.finding;
    make_unknown(finding, "The rest of the input passed: " + finding.summary);
    finding.summary = "no violation found, but a part of the input was not checked";
  }
  return checked;
}

}  // namespace ordeal::checker
