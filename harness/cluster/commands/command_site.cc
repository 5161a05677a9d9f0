#include "harness/cluster/commands/command_site.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdlib>

#include "harness/cluster/builds/container.h"
#include "harness/cluster/sandbox/init.h"
#include "harness/cluster/sandbox/private_home.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/logs/log_limit.h"
#include "harness/record/logs/log_marks.h"
#include "harness/record/logs/sdk_assertions.h"
#include "harness/record/redaction/secrets.h"
#include "harness/spec/schema/shell_word.h"
#include "nemesis/inject/disk/node_disk.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

// Scripts use this path without quotes, and the run directory may be on a file system without execute permission.
constexpr const char* stop_faults_program =
    "/run/ordeal-stop-faults";  // only a sandbox with namespaces has its own /run
constexpr std::string_view stop_faults_script = R"(#!/bin/sh
case "$1" in '' | *[!0-9.]*) echo "usage: $0 SECONDS" >&2; exit 2 ;; esac
request={}/$$
echo "$1" >"$request" || exit
while [ -e "$request" ]; do sleep 0.05; done
)";

}  // namespace

CommandSite::CommandSite(const TestSpec& test, const Target& target, NodeProcesses& cluster)
    : test_(test), target_(target), cluster_(cluster) {
  for (const fs::path& directory : {scratch_, directory_ / "quiet"}) fs::create_directories(directory);
  log_ = os::open_file(directory_ / standard_output, O_WRONLY | O_CREAT | O_APPEND);
  const fs::path stop_faults = loopback_subnet().empty() ? stop_faults_program : directory_ / "stop-faults";
  write_file(stop_faults, fmt::format(stop_faults_script, shell_word(directory_ / "quiet")));
  fs::permissions(stop_faults, fs::perms::owner_all);
  environment_ = {{"ORDEAL_SCRATCH", scratch_},
                  {"ORDEAL_STOP_FILE", directory_ / "stop"},
                  {"ANTITHESIS_STOP_FAULTS", stop_faults},
                  {"PYTHONUNBUFFERED", "1"}};  // or a command that hangs would show no output
  if (test.image) mount_image(*test.image);
}

std::string CommandSite::make_tmp_private() try {
  if (!test_.private_tmp || test_.image) return "";  // an image has its own
  if (!loopback_subnet().empty()) return "there are no namespaces";
  sandbox_.private_home = std::make_shared<PrivateHome>(run_directory(), /*is_only_temporary=*/true);
  sandbox_.private_home->mount_namespace();
  return "";
} catch (const std::system_error& error) {
  sandbox_.private_home.reset();
  return error.what();
}

std::vector<nemesis::Node> CommandSite::present_nodes() const {
  std::vector<nemesis::Node> nodes = cluster_.nodes();
  std::erase_if(nodes, [&](const nemesis::Node& node) {
    return cluster_.disk(node) != nullptr && cluster_.disk(node)->damaged() && cluster_.end_of(node);
  });
  return nodes;
}

void CommandSite::save_files() const {
  for (const fs::path& file : sdk_output_files(directory_)) redact_file(file);
  if (sandbox_.private_home) sandbox_.private_home->save_changes(directory_);
}

void CommandSite::mount_image(const OwnImage& image) {
  Target target;
  target.directory = "${data}";
  target.image = image.spec;
  target.image->mounts[stop_faults_program] = stop_faults_program;
  for (const nemesis::Node& node : cluster_.all_nodes())
    target.image->mounts[cluster_.data_folder(node).parent_path()] = "../" + node;
  NodeVariables own = variables_;
  own.data = scratch_;
  sandbox_.container = std::make_shared<Container>(target, image.path);
  sandbox_.container->mount(sandbox_, own, /*first=*/true);
}

os::Command CommandSite::command_line(const TestCommand& command, int number, std::uint64_t seed) const {
  std::vector<NodeVariables> members;
  std::vector<std::string> endpoints;
  for (const nemesis::Node& node : present_nodes()) {
    members.push_back(cluster_.variables(node));
    if (has_duty(target_, node, &Role::serves)) endpoints.push_back(cluster_.endpoint(node));
  }
  NodeVariables variables = variables_;
  if (!std::ranges::equal(members, variables.cluster,
                          [](auto& a, auto& b) { return a.node == b.node && std::to_string(a.id) == b.id; }))
    set_members(variables, target_, members);
  os::Command line{
      .arguments = substitute(command.arguments, variables), .environment = environment_, .directory = scratch_};
  add_sdk_environment(sdk_output_file(directory_, number), line.environment);
  line.environment["ORDEAL_ENDPOINTS"] = fmt::to_string(fmt::join(endpoints, ","));
  line.environment["ORDEAL_DATA_DIRS"] = substitute("${nodes:{data}}", variables);
  for (const auto& [name, value] : test_.environment) line.environment[name] = substitute(value, variables);
  const char* inherited = std::getenv("GOFLAGS");  // without the next line, `go test` may repeat an earlier pass
  line.environment.emplace("GOFLAGS", inherited != nullptr ? inherited : "").first->second += " -count=1";
  line.environment["ORDEAL_SEED"] = std::to_string(seed);
  line.environment["ORDEAL_INVOCATION"] = std::to_string(number);
  return line;
}

void CommandSite::before_open(const nemesis::OpenedFile& file) {
  const std::lock_guard lock(mutex_);
  opened_.before_open(file);
}

void CommandSite::log(const std::string& lines) {
  const std::lock_guard lock(mutex_);
  if (lines.empty() || logged_bytes_ > log_end_bytes) return;
  logged_bytes_ += lines.size();
  log_.write_all(logged_bytes_ > log_end_bytes ? fmt::format("{}the rest of the output was dropped\n", harness_mark)
                                               : lines);
}

std::map<fs::path, std::chrono::nanoseconds> CommandSite::quiet_requests() const {
  constexpr double max_seconds = 1e6;
  std::map<fs::path, std::chrono::nanoseconds> requests;
  std::error_code was_removed;
  for (const fs::path& file : fs::directory_iterator(directory_ / "quiet", was_removed)) {
    const std::string text = os::open_file(file).read_rest();
    const std::chrono::duration<double> seconds(std::min(max_seconds, std::strtod(text.c_str(), nullptr)));
    if (text.ends_with('\n')) requests[file] = std::chrono::ceil<std::chrono::nanoseconds>(seconds);
  }
  return requests;
}

void CommandSite::ask_drivers_to_exit() const {
  write_file(directory_ / "stop", "");
}

}  // namespace ordeal::harness
