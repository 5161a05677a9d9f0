#include "harness/record/events/run_events.h"

#include <algorithm>
#include <array>
#include <utility>

#include "checker/status/status_check.h"
#include "harness/record/events/command_event.h"
#include "harness/record/events/operations.h"
#include "harness/record/results/results_fields.h"
#include "harness/spec/schema/units.h"

namespace ordeal::nemesis {
BOOST_DESCRIBE_ENUM(OutsideFile::Use, written, left_over, read_back)
BOOST_DESCRIBE_STRUCT(OutsideFile, (), (node, path, use, age))
}  // namespace ordeal::nemesis

namespace ordeal::harness {

BOOST_DESCRIBE_ENUM(StepResult, passed, failed, skipped)
BOOST_DESCRIBE_ENUM(MemberProgress::State, converged, behind, unresponsive, unobservable)
BOOST_DESCRIBE_ENUM(CommandEvent::State, declared, started, exited, stopped, timed_out, not_started)
BOOST_DESCRIBE_ENUM(CommandKind, first, singleton_driver, serial_driver, parallel_driver, anytime, eventually, finally)
template <>
inline constexpr bool keeps_underscores<CommandKind> = true;

BOOST_DESCRIBE_STRUCT(RunBegan, (), (started, command, build, zero_unix, firewall, missing))
BOOST_DESCRIBE_STRUCT(ExecutedStep, (),
                      (line, text, result, verdict, detail, expected, outage, lagging, subject, changes_members))
BOOST_DESCRIBE_STRUCT(CommandEvent, (), (name, kind, state, number, status, last_lines, monotonic, failed_tests))
BOOST_DESCRIBE_STRUCT(MemberProgress, (), (node, state, detail, has_other_value))
BOOST_DESCRIBE_STRUCT(NodeRecovery, (), (node, attempts, last_error, excused, ended, last_failure))
BOOST_DESCRIBE_STRUCT(Strain, (), (wait, late, queued, sync))
BOOST_DESCRIBE_STRUCT(RunIntent, (),
                      (fault_kinds, has_load, is_directed, checks_steps, min_operations, has_final_write,
                       steps_down_within))
BOOST_DESCRIBE_STRUCT(DriverEvidence, (),
                      (saw_packets, first_traffic, last_traffic, quiet, setup_checks, has_daemons, lost_leader, absent))
BOOST_DESCRIBE_STRUCT(FinalWrites, (), (accepted, failure, excuse, not_checked, is_loss))
BOOST_DESCRIBE_STRUCT(ReadBack, (),
                      (keys, read, read_at_every_node, failed, failure, is_loss, streams_behind, lost_keys))

namespace {

using checker::Event;
using checker::EventType;
using checker::Map;
using checker::Value;

bool is(const Event& event, std::string_view f) {
  return event.process == checker::nemesis_process && event.f == f;
}

// Appends the fields to `map`, except for `time`, since the event has one.
Map map_of(const auto& fields, Map map = {}) {
  Value value;
  JsonReader(JsonWriter{.keeps_bytes = true}(fields), "", {}).read(value);
  for (const auto& field : *value.get_if<Map>()) {
    if (field.first != "time_ns") map.push_back(field);
  }
  return map;
}

// nullopt: the event is not an `f`.
template <typename T>
std::optional<T> fields_of(const Event& event, const std::string& f) {
  if (!is(event, f)) return std::nullopt;
  T fields{};
  JsonReader(JsonWriter{.keeps_bytes = true}(event.value), f + " event " + std::to_string(event.index),
             {"history", "restore the original file"})
      .read(fields);
  if constexpr (requires { fields.time; }) fields.time = event.time;
  return fields;
}

// Versions up to 0.5.0 stored only the YAML of most steps.
void derive_from_text(ExecutedStep& step) {
  using enum StepFailure;
  const auto has_key = [&](std::string_view key) { return step.text.starts_with(key); };
  step.changes_members = std::ranges::any_of(std::array{"member:", "move:", "restore:", "recover:"}, has_key);
  if (step.failure || step.verdict < checker::Verdict::unavailable) return;
  if (step.verdict == checker::Verdict::unavailable) {
    step.failure = !step.lagging.empty()                               ? lagging_voter
                   : step.outage.empty() && has_key("await: {clients") ? stuck_client
                                                                       : no_writes;
  } else {
    step.failure = has_key("same-state") ? states_differ
                   : has_key("await")    ? members_differ
                   : has_key("assert")   ? false_assertion
                                         : forbidden_success;
  }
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
  return harness_event("stage",
                       map_of(began, {{"name", std::string(stage::run_began)}, {"seed", std::to_string(began.seed)}}));
}

Event violation_event(const SeenViolation& seen) {
  return harness_event("stage", map_of(seen, {{"name", std::string(stage::violation)}}));
}

Event frozen_event(const FrozenNode& node) {
  return harness_event("frozen", map_of(node), node.node);
}

Event exit_event(const NodeExit& exit) {
  return harness_event("exit", map_of(exit), exit.node);
}

Event outside_file_event(const nemesis::OutsideFile& file) {
  return harness_event("outside-file", map_of(file), file.node);
}

Event emptied_event(const std::string& node) {
  return harness_event(checker::folder_emptied, {{"node", node}}, node);
}

Event recovery_event(const NodeRecovery& recovery) {
  Map value = map_of(recovery, {{"recovered", recovery.after.has_value()}});
  if (recovery.after) value.emplace_back("after_ns", std::int64_t{recovery.after->count()});
  return harness_event("recovery", std::move(value), recovery.node);
}

Event step_event(const ExecutedStep& step) {
  return harness_event("step", map_of(step, {{"anomaly", std::string(step.failure ? name_of(*step.failure) : "")}}));
}

Event machine_event(const Strain& strain) {
  const bool too_much = is_too_much(strain);
  return harness_event("machine", map_of(strain, {{"id", 0},
                                                  {"fault", "an overloaded machine"},
                                                  {"affects", too_much ? Map{{"everything", true}} : Map()},
                                                  {"overloaded", too_much}}));
}

Event to_event(const RunIntent& intent) {
  return harness_event("intent", map_of(intent));
}

Event to_event(const ReadBack& reads) {
  return harness_event("read-back", map_of(reads));
}

Event to_event(const MemberProgress& member) {
  return harness_event("convergence", map_of(member), member.node);
}

Event to_event(const FinalWrites& writes) {
  return harness_event("final-write", map_of(writes));
}

Event to_event(const CommandEvent& command) {
  return harness_event("command", map_of(command));
}

std::optional<CommandEvent> command_of(const Event& event) {
  return fields_of<CommandEvent>(event, "command");
}

Event to_event(const DriverEvidence& drivers) {
  return harness_event("drivers", map_of(drivers));
}

std::optional<DriverEvidence> drivers_of(const Event& event) {
  return fields_of<DriverEvidence>(event, "drivers");
}

std::optional<FinalWrites> final_writes_of(const Event& event) {
  return fields_of<FinalWrites>(event, "final-write");
}

std::optional<RunIntent> intent_of(const Event& event) {
  return fields_of<RunIntent>(event, "intent");
}

std::optional<ReadBack> read_back_of(const Event& event) {
  return fields_of<ReadBack>(event, "read-back");
}

std::optional<MemberProgress> member_progress_of(const Event& event) {
  return fields_of<MemberProgress>(event, "convergence");
}

std::optional<std::string> stage_of(const Event& event) {
  if (!is(event, "stage")) return std::nullopt;
  return event.value.text_at("name");
}

std::optional<RunBegan> run_began_of(const Event& event) {
  if (stage_of(event) != std::string(stage::run_began)) return std::nullopt;
  std::optional<RunBegan> began = fields_of<RunBegan>(event, "stage");
  began->seed = parse_decimal<std::uint64_t>(event.value.text_at("seed")).value_or(0);
  return began;
}

std::optional<SeenViolation> violation_of(const Event& event) {
  return stage_of(event) == stage::violation ? fields_of<SeenViolation>(event, "stage") : std::nullopt;
}

std::optional<NodeExit> exit_of(const Event& event) {
  return fields_of<NodeExit>(event, "exit");
}

std::optional<FrozenNode> frozen_of(const Event& event) {
  return fields_of<FrozenNode>(event, "frozen");
}

std::optional<ExecutedStep> step_of(const Event& event) {
  std::optional<ExecutedStep> step = fields_of<ExecutedStep>(event, "step");
  if (!step) return step;
  step->failure = step_failure_named(event.value.text_at("anomaly"));
  if (event.value.find("changes_members") == nullptr) derive_from_text(*step);
  return step;
}

std::optional<nemesis::OutsideFile> outside_file_of(const Event& event) {
  return fields_of<nemesis::OutsideFile>(event, "outside-file");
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
  damaged.time = event.time;
  return damaged;
}

std::optional<NodeRecovery> recovery_of(const Event& event) {
  std::optional<NodeRecovery> recovery = fields_of<NodeRecovery>(event, "recovery");
  if (recovery && event.value.field_or<bool>("recovered"))
    recovery->after = std::chrono::nanoseconds(event.value.field_or<std::int64_t>("after_ns"));
  return recovery;
}

std::optional<Strain> strain_of(const Event& event) {
  return fields_of<Strain>(event, "machine");
}

}  // namespace ordeal::harness
