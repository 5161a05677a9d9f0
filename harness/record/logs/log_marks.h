// The names of a node's log files, and the lines that the harness adds to them. Constants; any thread.
#pragma once

#include <string_view>

namespace ordeal::harness {

inline constexpr const char* standard_output = "stdout.log";
inline constexpr const char* standard_error = "stderr.log";
inline constexpr const char* starts_file = "starts.jsonl";
inline constexpr std::string_view harness_mark = "--- ordeal: ";            // begins every line that the harness writes
inline constexpr std::string_view new_server_mark = "new server with ID ";  // only if the target reports Raft events
inline constexpr std::string_view rearranged_mark = "data is restored, recovered or moved from here on";
// The parts of these lines that log_alarms.h searches for:
inline constexpr std::string_view starting_mark = "starting ";  // at the beginning, when a node is started
inline constexpr std::string_view ended_mark = " ended at ";
inline constexpr std::string_view disk_error_injected = "a disk error was injected";  // a reason why a node may end
inline constexpr std::string_view may_end_mark = " may end: ";                        // followed by the reason
inline constexpr std::string_view expected_crash_mark = "an action may crash the node with ";  // followed by a pattern
inline constexpr std::string_view exit_message_mark = "the node may exit by design with ";  // followed by the message
inline constexpr std::string_view survival_mark = "the node has kept serving, so it may no longer end";
inline constexpr std::string_view explained_mark =
    ", as it announced";  // at the end: with an exit message or a disk error
inline constexpr std::string_view being_removed = "it is being removed";
inline constexpr std::string_view unexpected_mark =
    ", unexpectedly";  // at the end, when a node ended for no known reason

inline constexpr std::string_view refusal_mark = "failed soon after deterministic mode had refused";
inline constexpr std::string_view role_restart_mark = "; restarting it";  // ends a line of the roles' supervisor

}  // namespace ordeal::harness
