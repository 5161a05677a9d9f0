#include "harness/cluster/nodes/start_log.h"

#include <algorithm>
#include <fstream>
#include <utility>

#include "harness/cluster/nodes/node_description.h"
#include "harness/record/redaction/printable.h"
#include "harness/record/redaction/secrets.h"
#include "harness/record/results/evidence_json.h"
#include "harness/spec/schema/shell_word.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

// Of --name=value only the value is quoted, so that without_credentials() finds its end.
std::string quoted_start_argument(const std::string& argument) {
  const std::string name = argument.substr(0, argument.find('=') + 1);
  return shell_word(name) == name ? name + shell_word(argument.substr(name.size())) : shell_word(argument);
}

std::vector<fs::path> configuration_paths(const Target& target, const NodeVariables& variables,
                                          const std::vector<std::string>& command) {
  const fs::path folder = fs::path(variables.data).parent_path();
  std::vector<fs::path> paths;
  for (const NodeFile& file : target.files) paths.push_back(folder / substitute(file.path, variables));
  if (target.image) {  // its arguments are paths in the image
    for (const auto& [inside, outside] : target.image->mounts) paths.push_back(folder / substitute(outside, variables));
    return paths;
  }
  for (const std::string& argument : command) {
    const fs::path path = folder / substitute(target.directory, variables) / argument.substr(argument.find('=') + 1);
    if (has_configuration_extension(path) && !path.native().starts_with(variables.data + "/")) paths.push_back(path);
  }
  return paths;
}

std::string configuration_text(const fs::path& path) {
  constexpr std::size_t read_bytes = 1 << 20, kept_bytes = 16 << 10;
  const os::Descriptor file = os::open_file(path);
  if (!file.is_open() || file.size() > read_bytes) return "[unreadable, or larger than 1 MiB]";
  const std::string text = file.read_at(0, file.size());
  if (text.find('\0') != std::string::npos) return "[binary data]";
  add_credentials(credentials_of_file(path, text));
  // A file that is named like a credential may contain nothing but its value.
  if (is_credential_file(path)) return "******";
  return printable_lines(without_middle(without_credentials(text), kept_bytes));
}

}  // namespace

NodeStart describe_start(const Target& target, const NodeVariables& variables,
                         const std::vector<std::string>& command) {
  constexpr std::size_t max_files = 16;
  NodeStart start{.node = variables.node, .version = target.running_version};
  const auto environment = environment_of(target, variables);
  add_credentials(credentials_of_command(command));
  for (const auto& [name, value] : environment) add_credentials(credentials_of_setting(name, value));
  for (const fs::path& path : configuration_paths(target, variables, command)) {
    std::error_code missing;
    if (start.files.size() < max_files && fs::is_regular_file(path, missing))
      start.files[path.lexically_normal()] = configuration_text(path);
  }
  for (const std::string& argument : command)
    start.command += (start.command.empty() ? "" : " ") + quoted_start_argument(redacted(argument));
  start.command = without_credentials(start.command);
  for (const auto& [name, value] : environment)
    start.environment[name] = without_credentials(name + "=" + value).substr(name.size() + 1);
  return start;
}

void StartLog::add(NodeStart start, std::chrono::nanoseconds time, bool upgraded) {
  constexpr int max_starts = 20;
  start.upgraded = upgraded;
  if (std::exchange(previous_, start) == start || ++written_ > max_starts) return;
  start.time = time;
  os::open_file(file_, O_WRONLY | O_CREAT | O_APPEND).write_all(to_json_line(start));
}

std::vector<NodeStart> load_starts(const fs::path& run) {
  std::vector<NodeStart> starts;
  std::error_code no_nodes;
  for (const fs::directory_entry& node : fs::directory_iterator(run / "nodes", no_nodes)) {
    std::ifstream file(node.path() / starts_file);
    for (std::string line; std::getline(file, line);) {
      auto start = try_from_json<NodeStart>(line);
      if (start && !start->command.empty() && start->node == node.path().filename().native())
        starts.push_back(std::move(*start));
    }
  }
  std::ranges::sort(starts, {}, &NodeStart::time);
  return starts;
}

}  // namespace ordeal::harness
