#include "harness/study/bundle/bundle_commands.h"

#include <fmt/format.h>
#include <re2/re2.h>
#include <unistd.h>

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <cstdlib>
#include <iostream>

#include "harness/record/directory/recorded_run.h"
#include "harness/record/directory/simulation_file.h"
#include "harness/run/process/program.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/schema/shell_word.h"
#include "harness/spec/target/target.h"
#include "harness/text/terminal_text.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

void list_commands(const YamlNode& node, const std::string& path, std::vector<std::string>& lines) {
  static const re2::RE2 executed(
      R"((^|\.)(adapter|binary|command|environment|^files|image|join|knobs|stdin|[\w-]+-args)(\.|$))");
  std::string arguments = node.text.empty() ? "" : " " + shell_word(node.text);
  for (const YamlNode& item : node.items) {
    if (item.kind == YamlNode::Kind::scalar) {
      arguments += " " + shell_word(item.text);
    } else {
      list_commands(item, path, lines);
    }
  }
  if (!arguments.empty() && re2::RE2::PartialMatch(path, executed)) lines.push_back(path + ":" + arguments);
  for (const Entry& entry : node.entries)
    list_commands(entry.value, path.empty() ? entry.key : path + "." + entry.key, lines);
}

// A deterministic run also brings its environment.
bool only_starts_raftd(const RunDirectory& bundle, const std::vector<std::string>& lines) {
  std::vector<std::string> shipped;
  const std::filesystem::path file = config_directory() / "targets/raftd.yaml";
  list_commands(parse_document(load_target_file(file, {}).yaml, file), "", shipped);
  return !is_simulated(bundle) && std::ranges::all_of(lines, [&](const std::string& line) {
    return std::ranges::count(shipped, line) > 0 ||
           std::ranges::count(shipped, boost::replace_first_copy(line, ": ", ".extra-args: ")) > 0;
  });
}

}  // namespace

std::vector<std::string> bundle_commands(const RunDirectory& unpacked) {
  std::vector<std::string> lines;
  const std::string target = load_target_file(unpacked.target(), {}).yaml;
  list_commands(parse_document(target, unpacked.target()), "", lines);
  for (const std::filesystem::path& file : {unpacked.scenario(), unpacked.shrunk_scenario(), unpacked.regression()}) {
    if (std::filesystem::exists(file))
      list_commands(parse_document(read_input_file(file, "scenario"), file), file.stem(), lines);
  }
  return lines;
}

void require_consent(const RunDirectory& run) {
  if (!is_bundle(run)) return;
  const std::vector<std::string> lines = bundle_commands(run);
  os::log_info("the bundle in {} executes these commands with your permissions:", as_typed(run.path()));
  for (const std::string& line : lines) fmt::print(stderr, "  {}\n", for_terminal(line));
  const char* trusts = std::getenv(trust_variable);
  if ((trusts != nullptr && std::string_view(trusts) == "1") || only_starts_raftd(run, lines)) return;
  std::string reply;
  if (::isatty(STDIN_FILENO) != 0) {
    fmt::print(stderr, "Execute them, and the scripts that they name? [y/N] ");
    std::getline(std::cin, reply);
  }
  if (reply != "y" && reply != "Y" && reply != "yes")
    throw ConfigError(
        fmt::format("nothing was executed; review the files in {}, and then pass --trust", as_typed(run.path())));
}

}  // namespace ordeal::harness
