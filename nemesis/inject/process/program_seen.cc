#include "nemesis/inject/process/program_seen.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include "os/procfs.h"

namespace ordeal::nemesis {
namespace {

// The elements that occur in `these` more often than in `those`.
std::vector<std::string> only_in(const std::vector<std::string>& these, std::vector<std::string> those) {
  std::vector<std::string> only;
  for (const std::string& text : these) {
    const auto same = std::ranges::find(those, text);
    if (same == those.end()) {
      only.push_back(text);
    } else {
      those.erase(same);
    }
  }
  return only;
}

void add(std::string& text, std::string_view what, const std::vector<std::string>& words) {
  if (words.empty()) return;
  text += fmt::format("{}{} {}", text.empty() ? "" : ", ", what, fmt::join(words, " "));
}

}  // namespace

std::optional<ProgramSeen> program_of(pid_t process) {
  const std::filesystem::path folder = fmt::format("/proc/{}", process);
  // The arguments are read first and last: during an exec they are empty, and so is the environment.
  const std::vector<std::string> arguments = os::read_strings(folder / "cmdline");
  std::error_code error;
  const std::filesystem::path executable = std::filesystem::read_symlink(folder / "exe", error);
  if (error) return std::nullopt;
  std::vector<std::string> environment = os::read_strings(folder / "environ");
  // This differs at every start, even of the same version.
  std::erase_if(environment, [](const std::string& one) { return one.starts_with("ANTITHESIS_SDK_LOCAL_OUTPUT="); });
  std::ranges::sort(environment);
  if (arguments.empty() || arguments != os::read_strings(folder / "cmdline")) return std::nullopt;
  return ProgramSeen{executable, arguments, environment};
}

std::string difference(const ProgramSeen& before, const ProgramSeen& now) {
  std::string text;
  if (now.executable != before.executable) text = fmt::format("{} instead of {}", now.executable, before.executable);
  add(text, "with", only_in(now.words, before.words));
  add(text, "without", only_in(before.words, now.words));
  add(text, "with", only_in(now.settings, before.settings));
  add(text, "without", only_in(before.settings, now.settings));
  if (text.empty() && now != before) text = "the same arguments in a different order";
  return text;
}

}  // namespace ordeal::nemesis
