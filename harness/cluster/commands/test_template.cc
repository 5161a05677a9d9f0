#include "harness/cluster/commands/test_template.h"

#include <fmt/format.h>
#include <re2/re2.h>
#include <boost/algorithm/string/replace.hpp>

#include <algorithm>
#include <filesystem>
#include <set>

#include "harness/cluster/builds/image.h"
#include "harness/record/redaction/printable.h"
#include "harness/spec/schema/config_error.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

[[noreturn]] void reject_template(const fs::path& path, std::string_view problem) {
  throw ConfigError(fmt::format("test.template: {}: {}", printable(path.native()), problem));
}

// `directory` is the path that the commands see, and `root` is where their image lies on this machine.
std::set<fs::path> template_entries(const fs::path& root, const fs::path& directory) {
  std::error_code error;
  const fs::directory_iterator entries(root / directory.relative_path(), error);
  if (error) reject_template(directory, error.message());
  return {entries, fs::directory_iterator()};
}

// Sources and editors' backups may lie beside the commands. A program that has lost its permission must not be ignored.
bool is_test_program(const fs::path& file) {
  static const RE2 backup(R"((~|\.(bak|old|orig|rej|save))$)"), script(R"((\.(sh|bash|py|m?js|rb|pl))?)");
  if (RE2::PartialMatch(file.native(), backup) || fs::is_directory(file)) return false;
  if (fs::is_symlink(file) || ::access(file.c_str(), X_OK) == 0) return true;
  const std::string head = fs::is_regular_file(file) ? os::open_file(file).read_at(0, 4) : "";
  if (head.starts_with("#!") || head == "\177ELF" || RE2::FullMatch(file.extension().native(), script))
    reject_template(file, "the file is not executable; run chmod +x, or give it the prefix helper_");
  return false;
}

TestTemplate read_template(const fs::path& root, const fs::path& directory, const fs::path& name) {
  TestTemplate commands;
  for (const fs::path& file : template_entries(root, directory)) {
    const std::string typed = file.filename();
    std::string normalized = typed + "_";
    std::ranges::replace_if(normalized, [](char c) { return c == '-' || c == '.'; }, '_');
    const auto kind = std::ranges::find_if(
        command_kind_names, [&](std::string_view prefix) { return normalized.starts_with(std::string(prefix) + "_"); });
    if (kind == command_kind_names.end() || !is_test_program(file)) continue;
    if (!typed.starts_with(std::string(*kind) + "_"))
      reject_template(file, fmt::format("this program would never run; give it the prefix {}_ or helper_", *kind));
    commands.push_back({static_cast<CommandKind>(kind - command_kind_names.begin()),
                        printable((name / file.filename()).native()),
                        {boost::replace_all_copy((directory / file.filename()).string(), "$", "${$}")}});
  }
  if (!commands.empty() && std::ranges::none_of(commands, runs_under_faults, &TestCommand::kind))
    reject_template(directory, "no command runs under faults; add a driver, such as singleton_driver_load.sh");
  return commands;
}

}  // namespace

std::vector<TestCommand> test_commands(const Target& target) {
  std::vector<TestCommand> all;
  for (const TestTemplate& one : target.test ? test_templates(*target.test) : std::vector<TestTemplate>())
    all.insert(all.end(), one.begin(), one.end());
  return all;
}

std::vector<TestTemplate> test_templates(const TestSpec& test) {
  if (!test.commands.empty()) return {test.commands};
  const fs::path root = test.image ? load_image(test.image->path, test.image->spec).root : "/";
  const fs::path directory = test.template_directory;
  if (const TestTemplate only = read_template(root, directory, ""); !only.empty()) return {only};
  std::vector<TestTemplate> templates;
  for (const fs::path& entry : template_entries(root, directory)) {
    if (fs::is_directory(entry) && !entry.filename().native().starts_with("helper_"))
      templates.push_back(read_template(root, directory / entry.filename(), entry.filename()));
  }
  std::erase(templates, TestTemplate());
  if (templates.empty())
    reject_template(directory, "found no executable with a prefix such as singleton_driver_ or finally_");
  return templates;
}

}  // namespace ordeal::harness
