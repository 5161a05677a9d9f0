#include "harness/record/events/run_events.h"

#include <array>
#include <type_traits>
#include <utility>

#include "checker/status/status_check.h"
#include "harness/record/events/operations.h"
#include "harness/record/results/results_fields.h"
#include "harness/spec/schema/units.h"

namespace ordeal::harness {

BOOST_DESCRIBE_STRUCT(RunIntent, (),
                      (fault_kinds, has_load, is_directed, checks_steps, min_operations, has_final_write))
BOOST_DESCRIBE_STRUCT(FinalWrites, (), (accepted, failure, excuse, not_checked, is_loss))
BOOST_DESCRIBE_STRUCT(ReadBack, (),
                      (keys, read, read_at_every_node, failed, failure, is_loss, streams_behind, lost_keys))

namespace {

using checker::Event;
using checker::EventType;
using checker::List;
using checker::Map;
using checker::Value;

bool is(const Event& event, std::string_view f) {
  return event.process == checker::nemesis_process && event.f == f;
}

std::chrono::nanoseconds duration_at(const Value& map, const std::string& field) {
  return std::chrono::nanoseconds(map.field_or<std::int64_t>(field));
}

Value field_value(const std::string& text) {
  return text;
}
Value field_value(bool flag) {
  return flag;
}
Value field_value(std::uint64_t number) {
  return static_cast<std::int64_t>(number);
}
Value field_value(const std::vector<std::string>& lines) {
  return List(lines.begin(), lines.end());
}

template <typename T>
void read(const Value& map, const char* name, T& into) {
  into = map.field_or<T>(name);
}
void read(const Value& map, const char* name, std::uint64_t& into) {
  into = static_cast<std::uint64_t>(map.field_or<std::int64_t>(name));
}
void read(const Value& map, const char* name, std::vector<std::string>& into) {
  into = strings_in(map.find(name));
}

// Uses the field names of results.json. Times are left out, since the event has one.
template <typename T>
Map map_of(const T& noted) {
  Map map;
  for_each_field<T>([&](const char* name, auto member) {
    if constexpr (!std::is_same_v<decltype(member), std::chrono::nanoseconds T::*>) {
      map.emplace_back(name, field_value(noted.*member));
    }
  });
  return map;
}
template <typename T>
T fields_in(const Value& map, std::chrono::nanoseconds time) {
  T into;
  for_each_field<T>([&](const char* name, auto member) {
    if constexpr (std::is_same_v<decltype(member), std::chrono::nanoseconds T::*>) {
      into.*member = time;
    } else if (map.find(name) != nullptr) {
      read(map, name, into.*member);
    }
  });
  return into;
}

constexpr std::array<std::string_view, 3> words_of_results{"passed", "failed", "skipped"};     // indexed by StepResult
constexpr std::array<std::string_view, 3> words_of_uses{"written", "left-over", "read-back"};  // by OutsideFile::Use

constexpr std::array<std::string_view, 4> member_states{"converged", "behind", "unresponsive", "unobservable"};

// An unknown word must not look like a success.
checker::Verdict verdict_named(const std::string& name) {
  using checker::Verdict;
  for (const Verdict verdict : {Verdict::valid, Verdict::not_exercised, Verdict::unavailable, Verdict::invalid}) {
    if (checker::to_string(verdict) == name) return verdict;
  }
  return Verdict::unknown;
}

}  // namespace

Event harness_event(std::string f, Map value, std::string node) {
  return {.process = checker::nemesis_process,
          .type = EventType::info,
          .f = std::move(f),
          .value = std::move(value),
          .node = std::move(node)};
}

Event stage_event(std::string_view name) {
  return harness_event("stage", {{"name", std::string(name)}});
}

Event run_began_event(const RunBegan& began) {
  // The seed is written as text, since JSON readers of other languages lose the low bits of a 64-bit number.
  return harness_event("stage", {{"name", std::string(stage::run_began)},
                                 {"seed", std::to_string(began.seed)},
                                 {"started", began.started},
                                 {"command", began.command},
                                 {"build", map_of(began.build)},
                                 {"zero_unix_ns", std::int64_t{began.zero_unix.count()}},
                                 {"firewall", began.firewall},
                                 {"missing", field_value(began.missing)}});
}

Event violation_event(const SeenViolation& seen) {
  Map value = map_of(seen);
  value.insert(value.begin(), {"name", std::string(stage::violation)});
  return harness_event("stage", std::move(value));
}

Event frozen_event(const FrozenNode& node) {
  return harness_event("frozen", map_of(node), node.node);
}

Event exit_event(const NodeExit& exit) {
  return harness_event("exit", map_of(exit), exit.node);
}

Event outside_file_event(const nemesis::OutsideFile& file) {
  return harness_event("outside-file",
                       {{"node", file.node},
                        {"path", file.path},
                        {"use", std::string(words_of_uses.at(static_cast<std::size_t>(file.use)))},
                        {"age_ns", std::int64_t{file.age.count()}}},
                       file.node);
}

Event emptied_event(const std::string& node) {
  return harness_event(checker::folder_emptied, {{"node", node}}, node);
}

Event recovery_event(const NodeRecovery& recovery) {
  Map value{{"node", recovery.node}, {"recovered", recovery.after.has_value()}};
  if (recovery.after) value.emplace_back("after_ns", std::int64_t{recovery.after->count()});
  value.emplace_back("attempts", static_cast<std::int64_t>(recovery.attempts));
  value.emplace_back("last_error", recovery.last_error);
  if (!recovery.excused.empty()) value.emplace_back("excused", recovery.excused);
  if (recovery.ended) value.emplace_back("ended", true);
  if (recovery.last_failure > 0) value.emplace_back("last_failure", static_cast<std::int64_t>(recovery.last_failure));
  return harness_event("recovery", std::move(value), recovery.node);
}

Event step_event(const ExecutedStep& step) {
  Map fields{{"line", step.line},
             {"text", step.text},
             {"result", std::string(words_of_results[static_cast<std::size_t>(step.result)])},
             {"verdict", checker::to_string(step.verdict)},
             {"detail", step.detail},
             {"expected", step.expected}};
  if (!step.outage.empty()) fields.emplace_back("outage", step.outage);
  if (!step.lagging.empty()) fields.emplace_back("lagging", step.lagging);
  return harness_event("step", std::move(fields));
}

Event machine_event(const Strain& strain) {
  const bool too_much = is_too_much(strain);
  return harness_event("machine", {{"id", 0},
                                   {"fault", "an overloaded machine"},
                                   {"affects", too_much ? Map{{"everything", true}} : Map()},
                                   {"overloaded", too_much},
                                   {"wait_ns", std::int64_t{strain.wait.count()}},
                                   {"late_ns", std::int64_t{strain.late.count()}},
                                   {"queued_ns", std::int64_t{strain.queued.count()}},
                                   {"sync_ns", std::int64_t{strain.sync.count()}}});
}

Event to_event(const RunIntent& intent) {
  return harness_event("intent", map_of(intent));
}

Event to_event(const ReadBack& reads) {
  return harness_event("read-back", map_of(reads));
}

Event to_event(const MemberProgress& member) {
  const std::string state(member_states.at(static_cast<std::size_t>(member.state)));
  Map fields{{"node", member.node}, {"state", state}, {"detail", member.detail}};
  if (member.has_other_value) fields.emplace_back("has_other_value", true);
  return harness_event("convergence", std::move(fields), member.node);
}

Event to_event(const FinalWrites& writes) {
  return harness_event("final-write", map_of(writes));
}

std::optional<FinalWrites> final_writes_of(const Event& event) {
  return is(event, "final-write") ? std::optional(fields_in<FinalWrites>(event.value, event.time)) : std::nullopt;
}

std::optional<RunIntent> intent_of(const Event& event) {
  return is(event, "intent") ? std::optional(fields_in<RunIntent>(event.value, event.time)) : std::nullopt;
}

std::optional<ReadBack> read_back_of(const Event& event) {
  return is(event, "read-back") ? std::optional(fields_in<ReadBack>(event.value, event.time)) : std::nullopt;
}

std::optional<MemberProgress> member_progress_of(const Event& event) {
  if (!is(event, "convergence")) return std::nullopt;
  MemberProgress member{event.value.text_at("node"), MemberProgress::State::unresponsive, event.value.text_at("detail"),
                        event.value.field_or("has_other_value", false)};
  for (std::size_t i = 0; i < member_states.size(); ++i) {
    if (event.value.text_at("state") == member_states[i]) member.state = static_cast<MemberProgress::State>(i);
  }
  return member;
}

std::optional<std::string> stage_of(const Event& event) {
  if (!is(event, "stage")) return std::nullopt;
  return event.value.text_at("name");
}

std::optional<RunBegan> run_began_of(const Event& event) {
  if (stage_of(event) != std::string(stage::run_began)) return std::nullopt;
  RunBegan began;
  began.seed = parse_decimal<std::uint64_t>(event.value.text_at("seed")).value_or(0);
  began.started = event.value.text_at("started");
  began.command = event.value.text_at("command");
  if (const Value* build = event.value.find("build")) began.build = fields_in<Build>(*build, event.time);
  began.zero_unix = duration_at(event.value, "zero_unix_ns");
  began.firewall = event.value.text_at("firewall");
  began.missing = strings_in(event.value.find("missing"));
  return began;
}

std::optional<NodeExit> exit_of(const Event& event) {
  return is(event, "exit") ? std::optional(fields_in<NodeExit>(event.value, event.time)) : std::nullopt;
}

std::optional<SeenViolation> violation_of(const Event& event) {
  return stage_of(event) == stage::violation ? std::optional(fields_in<SeenViolation>(event.value, event.time))
                                             : std::nullopt;
}

std::optional<FrozenNode> frozen_of(const Event& event) {
  return is(event, "frozen") ? std::optional(fields_in<FrozenNode>(event.value, event.time)) : std::nullopt;
}

std::optional<ExecutedStep> step_of(const Event& event) {
  if (!is(event, "step")) return std::nullopt;
  ExecutedStep step{.line = static_cast<int>(event.value.field_or<std::int64_t>("line")),
                    .text = event.value.text_at("text"),
                    .result = StepResult::failed,
                    .verdict = verdict_named(event.value.text_at("verdict")),
                    .detail = event.value.text_at("detail"),
                    .expected = event.value.text_at("expected"),
                    .outage = event.value.text_at("outage"),
                    .lagging = event.value.text_at("lagging")};
  for (std::size_t i = 0; i < words_of_results.size(); ++i) {
    if (event.value.text_at("result") == words_of_results[i]) step.result = static_cast<StepResult>(i);
  }
  return step;
}

std::optional<nemesis::OutsideFile> outside_file_of(const Event& event) {
  if (!is(event, "outside-file")) return std::nullopt;
  nemesis::OutsideFile file{.node = event.value.text_at("node"),
                            .path = event.value.text_at("path"),
                            .age = duration_at(event.value, "age_ns")};
  for (std::size_t i = 0; i < words_of_uses.size(); ++i) {
    if (event.value.text_at("use") == words_of_uses[i]) file.use = static_cast<nemesis::OutsideFile::Use>(i);
  }
  return file;
}

std::optional<DamagedFiles> damaged_files_of(const Event& event) {
  if (!is(event, nemesis::CorruptFile::name) || !event.value.field_or<bool>("effect")) {
    return std::nullopt;
  }
  DamagedFiles damaged;
  const std::vector<std::string> nodes = strings_in(event.value.find("nodes"));
  damaged.nodes = {nodes.begin(), nodes.end()};
  const Value evidence = event.value.field_or<Map>("evidence");
  damaged.majority = evidence.field_or<std::int64_t>("majority_damaged") > 0;
  damaged.wiped = evidence.field_or<std::int64_t>("folders_wiped") > 0;
  damaged.note = event.value.text_at("note");
  return damaged;
}

std::optional<NodeRecovery> recovery_of(const Event& event) {
  if (!is(event, "recovery")) return std::nullopt;
  NodeRecovery recovery;
  recovery.node = event.value.text_at("node");
  if (event.value.field_or<bool>("recovered")) recovery.after = duration_at(event.value, "after_ns");
  recovery.attempts = static_cast<std::uint64_t>(event.value.field_or<std::int64_t>("attempts"));
  recovery.last_error = event.value.text_at("last_error");
  recovery.excused = event.value.text_at("excused");
  recovery.ended = event.value.field_or<bool>("ended");
  recovery.last_failure = static_cast<std::uint64_t>(event.value.field_or<std::int64_t>("last_failure"));
  return recovery;
}

std::optional<Strain> strain_of(const Event& event) {
  if (!is(event, "machine")) return std::nullopt;
  return Strain{.wait = duration_at(event.value, "wait_ns"),
                .late = duration_at(event.value, "late_ns"),
                .queued = duration_at(event.value, "queued_ns"),
                .sync = duration_at(event.value, "sync_ns")};
}

}  // namespace ordeal::harness
