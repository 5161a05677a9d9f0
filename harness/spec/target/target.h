// A target: how to start the system under test and talk to it, as typed values. Plain values; any thread.
// target_variables.h lists the variables that its strings may contain.

#pragma once

#include <chrono>
#include <csignal>
#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <array>
#include "harness/spec/plan/consistency_section.h"
#include "harness/spec/schema/document.h"
#include "harness/spec/target/client_spec.h"
#include "harness/spec/target/member_requests.h"
#include "harness/spec/target/operations_spec.h"
#include "harness/spec/target/probe_spec.h"
#include "harness/spec/target/raft_events_spec.h"
#include "harness/spec/target/roles.h"
#include "harness/spec/target/target_variables.h"
#include "harness/spec/target/test_spec.h"
#include "nemesis/plan/corruptible_files.h"
#include "nemesis/plan/schedule.h"

namespace ordeal::harness {

// Settings that a plan may change: for each knob its choices, and the words that each choice adds to the command.
struct KnobChoice {
  std::vector<std::string> arguments{};
  std::map<std::string, std::string> environment{};
  std::map<std::string, std::vector<std::string>> since{};  // other arguments, by the first version that needs them
  bool keeps_step_down = true;                              // false: it disables what makes a leader step down
  bool operator==(const KnobChoice&) const = default;
};
using Knobs = std::map<std::string, std::map<std::string, KnobChoice>>;

// The ports on which the nodes of a target listen at 127.0.0.1.
struct Loopback {
  std::map<std::string, std::vector<int>> ports{};  // by name: those of n1, n2, ...; the last step continues
  std::string peer_port{};                          // the name of the port for traffic between nodes; empty: none
  bool operator==(const Loopback&) const = default;
};

// Another version of the target, or the same one with other settings. Nodes of both must be able to work together.
struct OtherVersion {
  std::string binary;                                // looked up like the target's; empty: the same
  std::vector<std::string> command{};                // empty: as for the target
  std::vector<std::string> words{};                  // added to the command
  std::map<std::string, std::string> environment{};  // added to that of the target
  std::optional<ImageSpec> image{};                  // set if the target has one
  std::string running_version{};                     // as in Target
  bool allows_downgrade = false;                     // generated tests may return to the first version
  bool operator==(const OtherVersion&) const = default;
};

// Where in a node's answer a value stands: in a field of its JSON, or in the first group of a pattern.
struct StatusField {
  std::string field{};
  std::string matches{};
  bool operator==(const StatusField&) const = default;
};
// How to get a node's status if the target reports it in another way than raftd.
struct StatusReading {
  bool by_tcp = false;  // the endpoint is sent a text over TCP instead of a request over HTTP
  std::string method = "GET";
  std::string body{};
  std::map<std::string, StatusField> fields{};  // keyed by raftd's names: role, term, commit_index, ...
  std::optional<LeaderProbe> leader{};          // what a leader answers, if no field tells the role
  std::optional<ProbeSpec> probe{};             // a RESP or gRPC request, which replaces the request to the endpoint
  std::vector<HeaderTemplate> headers{};
  bool operator==(const StatusReading&) const = default;
};

// One of the programs of which a node consists, if there are several.
struct NodeProgram {
  std::string matches;      // a regular expression (RE2) for their command lines; empty: the program is a role
  bool supervised = false;  // something in the node starts it again when it was killed
  bool operator==(const NodeProgram&) const = default;
};

inline constexpr const char *snapshot_save_activity = "snapshot-save", *snapshot_install_activity = "snapshot-install",
                            *log_rollover_activity = "log-rollover";
// The activities that a certain volume of writes causes. For an installation, a node must miss them.
inline constexpr std::array sized_activities{snapshot_install_activity, snapshot_save_activity, log_rollover_activity};

struct Volume {
  std::uint64_t writes = 0;       // 0: unknown
  std::uint64_t value_bytes = 0;  // 0: any size
  bool operator==(const Volume&) const = default;
};

// How fast a build is, as measured or declared. A zero is unknown, and scales nothing (pace.h).
struct Calibration {
  std::chrono::nanoseconds startup{0};   // from the start of the first node until the cluster is set up
  std::chrono::nanoseconds failover{0};  // from the leader's failure to the next successful write
  double rate = 0;                       // successful writes per second
  std::array<Volume, sized_activities.size()> volumes{};  // with the knob `snapshots: often` if there is one
  bool operator==(const Calibration&) const = default;
};

// How much a node's resources may grow while a scenario samples them.
struct GrowthAllowance {
  std::uint64_t disk = 64 << 20, memory = 64 << 20, descriptors = 24, threads = 24;
  std::uint64_t amplification = 8;  // further bytes of disk and memory for each byte that clients send
  std::chrono::nanoseconds released_within = std::chrono::seconds(65);  // of idle time; many timers fire once a minute
  std::vector<std::string> ignored_files{};                             // glob patterns, relative to ${data}
  bool operator==(const GrowthAllowance&) const = default;
};

// How much data generated tests may store. Hand-written plans and scenarios may exceed these sizes.
struct Limits {
  static constexpr std::uint64_t largest_value = 8 << 20;  // that ordeal supports

  std::uint64_t value_bytes = 16 << 10;  // see max_value_bytes() in abilities.h, which also considers the client
  std::uint64_t state_bytes = 16 << 20;  // all live values together
  bool operator==(const Limits&) const = default;
};

inline constexpr std::string_view timing_knob = "timing";

// A log line with which a node exits by design.
struct ExitMessage {
  enum class Condition : std::uint8_t { no_quorum, fault, removed, always };
  std::string message{};
  Condition when = Condition::no_quorum;
  bool operator==(const ExitMessage&) const = default;
};

struct Target {
  std::string name;
  std::string binary;        // looked up beside `ordeal`, then on PATH; or a path
  std::string install_hint;  // shown if the program is not found
  std::optional<ImageSpec> image{};
  std::string directory{};  // the working directory of a node; empty: the default
  std::optional<VersionProbe> version{};
  std::string running_version{};     // what that probe has printed; only during a run, and empty if it is unknown
  std::vector<std::string> command;  // command[0] usually ${binary}
  std::vector<std::string> words_of_first{};         // added for the first node, which starts the cluster ...
  std::vector<std::string> words_of_others{};        // ... and for the nodes that join it
  std::map<std::string, std::string> environment{};  // added to what the nodes inherit
  std::map<std::string, NodeProgram> programs{};     // by their names; empty: faults strike the whole node
  std::vector<NodeFile> files{};
  std::vector<SetupStep> setup{};
  int stop_signal = SIGTERM;  // asks a node to shut down properly
  std::string member;         // one node's part of ${members}
  ReadyProbe ready;
  std::chrono::nanoseconds ready_within = std::chrono::seconds(10);
  // How long clients may wait after a fault although a majority is healthy: elections may fail once or twice.
  std::chrono::nanoseconds elects_within = std::chrono::seconds(15);
  // The silence of a leader after which the first node stands for election, by the choices of the knob `timing`; by ""
  // where no choice is made. Empty: not told.
  std::map<std::string, std::chrono::nanoseconds> election_timeouts{};
  std::optional<Calibration> calibration{};     // nullopt: still to be measured
  nemesis::Range<int> nodes{1, 250};            // the cluster sizes that work, including spares
  std::vector<int> sizes{};                     // those within `nodes`, in ascending order; empty: all
  bool is_volatile = false;                     // it keeps nothing on disk, so no node may ever be restarted
  bool always_reads_by_lease = false;           // whatever the read mode
  bool reads_by_lease_only_on_request = false;  // as the target file declares
  bool has_flexible_quorums = false;            // a commit may need fewer voters than an election
  bool forwards_writes = false;                 // so a follower that rejects them for long is stuck
  bool is_self_contained = false;  // its program may share the machine's network without the user's consent
  std::vector<std::string> unsupported_workloads{}, unsupported_faults{};
  Limits limits{};
  std::string build{};  // the file or directory that identifies the build; empty: derived from the command
  std::optional<LeaderProbe> leader;
  // Where a node reports its status, relative to its endpoint: "/status"; by TCP: the text that is sent. Empty:
  // nowhere.
  std::string status_path;
  std::optional<StatusReading> status_reading{};  // nullopt: it reports it as raftd does
  std::string metrics_path{};                     // the same as status_path, for metrics in Prometheus' text format
  ClientSpec client;
  std::string endpoint;  // what the client talks to: "${ip}:8100"
  TlsSpec tls{};
  std::vector<HeaderTemplate> headers{};  // for every HTTP request; they use no variables but captured values
  bool peers_encrypted = false;           // packets between the nodes do not show the keys of entries
  // The TCP port between the target's nodes; without it, the port in `member` is used.
  std::optional<std::uint16_t> peer_port;
  Loopback loopback{};
  std::optional<ChangeRequest> transfer;  // asks the leader to hand the leadership to ${member.id}
  std::optional<MemberRequests> members;
  std::optional<OtherVersion> upgrade{};
  std::optional<std::chrono::nanoseconds> stops_within{}, steps_down_within{};  // nullopt: the system sets no limit
  std::optional<BackupSpec> backup{};
  std::optional<RebuildSpec> recover{};
  std::optional<MoveSpec> move{};
  std::set<std::string> missing_programs{};  // of those that `backup` and `recover` run; set when a test is imported
  GrowthAllowance growth{};
  std::optional<RaftEventsSpec> raft_events{};
  Knobs knobs;
  PromisesByRead promises{};                      // only what is weaker than linearizable or strict-serializable
  std::vector<std::string> log_alarms;            // texts that a healthy node never writes to its output ...
  std::vector<std::string> log_alarm_patterns{};  // ... and regular expressions (RE2) for such texts
  bool checks_sanitizers = true;
  std::vector<nemesis::CorruptibleFiles> corruptible;  // what corrupt-file may damage
  // The target assumes that syncing any file makes names safe (nemesis/inject/disk/undo_log.h).
  bool journaled_names = false;
  std::vector<std::string> halt_messages{};
  std::vector<ExitMessage> exit_messages{};
  std::vector<std::string> ignored_outside{};  // patterns for files outside ${data} that need no disk faults
  bool private_home = false;  // the nodes' changes to the home and temporary directories last for one run
  // Texts that a node may write once one of its files was damaged, even if they are alarms.
  std::vector<std::string> refusals;
  std::vector<Role> roles{};  // empty: all nodes are alike, and form one group
  std::optional<GroupsSpec> groups{};
  std::string group{};  // the name of the group under test; empty: there are no roles, or the seed chooses it
  std::map<std::string, ActionSpec> actions{};
  // By name, the texts of which a node logs one whenever it performs the activity.
  std::map<std::string, std::vector<std::string>> activities{};
  std::optional<TestSpec> test{};
  bool operator==(const Target&) const = default;
};

struct Shape;
const Shape& target_shape();  // the keys of a target file (shape.h)

// These throw ConfigError. For a file that extends another, use load_target().
Target parse_target(std::string_view yaml, const std::string& file);
Target parse_target(const YamlNode& document);

// `name` may end in @GROUP, which sets the key `group`.
// `name` is a path if it contains a slash or ends in .yaml. Otherwise it is a file of configs/targets/, first in the
// working directory, then beside the program's source or installation (`config_directory`).
std::filesystem::path find_target(const std::string& name, const std::filesystem::path& config_directory);

// With `extends: NAME` a file only says what is different from another one. Its maps are merged into those of the
// other, key by key; a null removes a value; `extra-args` are appended to the command; everything else replaces what
// was there. `${here}` is replaced by the folder of the file that contains it.
struct TargetFile {
  Target target;
  std::string yaml;      // the complete text, which needs no other file
  std::string source{};  // the file and its bases, with ${here}, and without comments or a measured calibration
  std::filesystem::path directory{};  // the value of ${here}
  std::string origin{};               // loads the file again from any directory: a name, or an absolute path
};
TargetFile load_target_file(const std::string& name, const std::filesystem::path& config_directory);
Target load_target(const std::string& name, const std::filesystem::path& config_directory);
// As if the file declared this calibration, unless it declares its own.
TargetFile with_calibration(TargetFile file, const Calibration& calibration);

std::vector<std::string> names_of_programs(const Target& target);  // empty: it names none

}  // namespace ordeal::harness
