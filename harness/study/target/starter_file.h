// Fills the templates of `ordeal init` (configs/templates) from its flags. Pure; any thread.

#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::harness {

// An empty string selects the default of the client type.
struct StarterOptions {
  std::string name = "my-raft";
  std::string client = "http";
  std::string nodes = "5";
  std::string binary = "raftd";  // used without `command`, with raftd's arguments
  std::string command{};         // "LOG=info ./kvd --id ${id}"
  std::string port{};
  std::string read{}, write{};               // "PUT /kv/${key} ${value}"
  std::string value{};                       // "text", a JSON pointer or a regular expression
  std::string ok{}, absent{}, not_leader{};  // a status or a regular expression
  std::string proto{};
  // Nodes run in their own directories, so arguments that are files next to the target file get the prefix ${here}.
  std::function<bool(const std::string& path)> is_file = [](const std::string&) { return false; };
};

std::vector<std::string> starter_clients();

// Splits at spaces outside quotes and variables: `a "b c" ${d e}` has three arguments. Throws ConfigError.
std::vector<std::string> split_command_line(std::string_view line);

// Replaces each @placeholder@, and drops lines with an empty one. Throws ConfigError if the options contradict each
// other.
std::string fill_starter_file(std::string_view text, const StarterOptions& options);

}  // namespace ordeal::harness
