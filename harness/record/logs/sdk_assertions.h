// Reads the assertions that a program with the Antithesis SDK writes to the file in ANTITHESIS_SDK_LOCAL_OUTPUT. Any
// thread.
//
// The SDK truncates its file, so each start of a node gets a new one, and so does each command. The files are beside
// the node's logs: disk faults do not reach them, and a container sees them. The SDK reports each assertion when it is
// declared (in instrumented builds), when it first holds, and when it first fails.

#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace ordeal::harness {

// Ends the name of a file that was opened with O_TRUNC. The SDKs that do so write their version at once, unless they
// buffer their output.
inline constexpr const char* truncated_sdk_suffix = "-truncated.jsonl";

// Adds the variables for an SDK, and for a program without one, which appends to sdk.jsonl in the same directory.
// Adds none if the user has chosen another file.
void add_sdk_environment(const std::filesystem::path& file, std::map<std::string, std::string>& environment);

std::filesystem::path sdk_output_file(const std::filesystem::path& node_folder, int start);
std::vector<std::filesystem::path> sdk_output_files(const std::filesystem::path& node_folder);  // oldest first

// For a setup step, action or probe. Probes run often, so the file is kept only if an assertion has failed.
std::filesystem::path new_sdk_command_file(const std::filesystem::path& node_folder);
void finish_sdk_command(const std::filesystem::path& file, std::string& output);  // also removes the SDK's banner

struct FailedSdkAssertion {
  std::string node, message;
  bool is_unreachable = false;  // otherwise it should always hold
  std::string source{};         // "raft.go:41"; may be empty
  std::string details{};        // JSON; may be empty
  std::string place{};          // "nodes/n1/antithesis-1.jsonl:7"
};

// The texts are printable and redacted.
struct SdkAssertions {
  bool is_used = false;
  std::uint64_t checks = 0;                    // reports by test commands of an assertion that should always hold
  std::vector<FailedSdkAssertion> failures{};  // the first 20 of each node, and up to 180 with other messages
  // The first 2,000 assertions that a test should satisfy, by message, and how often they were reported as satisfied.
  std::map<std::string, std::uint64_t> goals{};
  std::uint64_t malformed_lines = 0;  // a last line that a kill has cut short does not count
  std::string unreadable_failure{};   // the place of the first malformed line that may report a failure
  std::string buffered{};             // the first file whose process ended without writing its buffer
  std::vector<std::string> unread{};  // files that exceed `max_bytes` together, or have a line of more than 16 MiB
};

SdkAssertions read_sdk_assertions(const std::filesystem::path& run, std::uint64_t max_bytes = 1 << 30);

}  // namespace ordeal::harness
