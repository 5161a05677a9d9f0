// The events that the harness itself writes into the history, so that a run can be judged again by its history alone.
// They belong to the process "nemesis", with the type info; checkers of operations skip them. Pure; any thread.
//
//   f "stage"     value {"name":"load-began"}: how far the run is. "run-began" also contains the fields of RunBegan,
//                 "violation" also check, summary, and whether it ended the load
//   f "frozen"    value {"node":"n1","folder":"nodes/n1/frozen","files":12,...}: copies made at a violation
//   f "exit"      value {"node":"n2","expected":false,"status":"signal 6","last_lines":["..."]}
//   f "emptied"   value {"node":"n2"}: its data folder was emptied, so its next life has no past (checker/status)
//   f "outside-file"  value {"node":"n2","path":"/tmp/wal","use":"read-back","age_ns":2000000}: see OutsideFile
//   f "step"      value {"line":12,"text":"await: {leader: L}","result":"passed","verdict":"valid",
//                 "detail":"L is n2"}: a step of a scenario was played
//   f "recovery"  value {"node":"n2","recovered":true,"after_ns":812000000,"attempts":3,"last_error":"timeout"}
//   f "machine"   value {"id":0,"fault":"an overloaded machine","affects":{"everything":true},"overloaded":true,
//                 "wait_ns":310000000,"late_ns":2100000000}: for each second in which the machine was too slow for the
//                 run; after the last of them one with "overloaded":false. Looks like a fault that affects every node
//   f kill, stop, pause, partition, packets...: the faults (fault_event.h)

#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "checker/event.h"
#include "harness/record/events/machine_strain.h"
#include "harness/record/events/obligation_events.h"
#include "harness/record/results/results.h"
#include "harness/record/results/step_failure.h"
#include "nemesis/inject/disk/outside_file.h"
#include "nemesis/inject/injector.h"

namespace ordeal::harness {

namespace stage {
inline constexpr std::string_view run_began = "run-began";
inline constexpr std::string_view setup_crashed = "setup-crashed";  // a node crashed, so the run ends here
inline constexpr std::string_view load_began = "load-began";
inline constexpr std::string_view load_ended = "load-ended";
inline constexpr std::string_view waiting = "waiting";  // the harness is awake, although no operation has completed
inline constexpr std::string_view healed = "healed";
inline constexpr std::string_view interrupted = "interrupted";  // a signal cut the load short
inline constexpr std::string_view violation = "violation";      // the online check saw one
inline constexpr std::string_view frozen = "frozen";            // all nodes were stopped, to copy what they hold
inline constexpr std::string_view thawed = "thawed";            // the nodes were resumed
inline constexpr std::string_view failed = "failed";            // the run has failed, and waits for no more evidence
inline constexpr std::string_view udp_passed = "udp-passed";    // the nodes use UDP, which network faults did not reach
inline constexpr std::string_view ended = "ended";              // recovery and final reads are done
}  // namespace stage

// The output of the Antithesis SDK has no times. This event, with a `place`, shows that a failure precedes a fault.
inline constexpr const char* failed_assertion_event = "failed-assertion";

struct RunBegan {
  std::uint64_t seed = 0;
  std::string started;  // UTC, ISO 8601
  std::string command;  // a command that repeats the run
  Build build{};
  std::chrono::nanoseconds zero_unix{0};  // the wall clock at time 0 of the history, since 1970; 0: not told
  std::string firewall{};                 // this and the next are as in Results
  std::vector<std::string> missing{};
};

enum class StepResult : std::uint8_t { passed, failed, skipped };

// A step of a scenario (harness/spec/script/script.h).
struct ExecutedStep {
  int line = 0;  // in the scenario's file; 0: a step that the harness added at the end
  std::string text;
  StepResult result = StepResult::passed;
  checker::Verdict verdict = checker::Verdict::valid;  // only for a failed step
  std::string detail;                                  // what was seen
  std::string expected{};                              // of a failed step: "n2 to catch up with n1"; may be empty
  // What the cluster failed to provide after the step had timed out. At most one of these is set.
  std::string outage{};   // "no probe write succeeded for 15 s, although n1, n3 were running and connected"
  std::string lagging{};  // a voter that did not catch up
  std::optional<StepFailure> failure{};  // if the verdict blames the target
  std::string subject{};                 // of a false assertion: the fields of the status that it compares
  bool changes_members = false;

  bool operator==(const ExecutedStep&) const = default;
};

// What a fault corrupt-file did.
struct DamagedFiles {
  nemesis::Nodes nodes;   // at which it was aimed; at least one of them holds a damaged file
  bool majority = false;  // so many nodes now hold one that the target may lose data
  bool wiped = false;     // a node's folder was emptied, so the target may lose data
  std::string note;
  std::chrono::nanoseconds time{0};
};

// What all of these events are made of. `node`: the one that it is about, if any.
checker::Event harness_event(std::string f, checker::Map value, std::string node = {});

checker::Event stage_event(std::string_view name);
checker::Event run_began_event(const RunBegan& began);
checker::Event violation_event(const SeenViolation& seen);  // without a time, which the recorder sets
checker::Event frozen_event(const FrozenNode& node);
checker::Event exit_event(const NodeExit& exit);
checker::Event outside_file_event(const nemesis::OutsideFile& file);
checker::Event emptied_event(const std::string& node);
checker::Event recovery_event(const NodeRecovery& recovery);
checker::Event step_event(const ExecutedStep& step);
checker::Event machine_event(const Strain& strain);

std::optional<std::string> stage_of(const checker::Event& event);
std::optional<RunBegan> run_began_of(const checker::Event& event);
std::optional<SeenViolation> violation_of(const checker::Event& event);
std::optional<FrozenNode> frozen_of(const checker::Event& event);
std::optional<NodeExit> exit_of(const checker::Event& event);
std::optional<nemesis::OutsideFile> outside_file_of(const checker::Event& event);
std::optional<DamagedFiles> damaged_files_of(const checker::Event& event);
std::optional<NodeRecovery> recovery_of(const checker::Event& event);
std::optional<ExecutedStep> step_of(const checker::Event& event);
std::optional<Strain> strain_of(const checker::Event& event);

}  // namespace ordeal::harness
