#include "harness/spec/schema/path_setting.h"

#include <fmt/format.h>

#include <filesystem>
#include <mutex>
#include <set>
#include <system_error>

#include "harness/spec/schema/plain_text.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

void warn_of_hidden_file(const Setting& setting, const std::filesystem::path& hidden) {
  static std::mutex mutex;
  static std::set<std::filesystem::path> reported;  // a command may read a file many times
  const std::lock_guard lock(mutex);
  if (!reported.insert(hidden).second) return;
  os::log_warning("{}: {}: using {} in the working directory, not {}; rename one of the two files",
                  setting.node.place.origin, setting.path, setting.node.text, hidden.string());
}

}  // namespace

std::string file_path_of(const Setting& setting) {
  std::string path = text_of(setting);
  const std::string& origin = setting.node.place.origin;
  std::error_code ignored;
  if (is_override(origin)) return path;
  const std::filesystem::path directory = std::filesystem::path(origin).parent_path();
  const std::filesystem::path beside = directory / std::filesystem::path(path).lexically_normal();
  if (!std::filesystem::exists(beside, ignored)) return path;
  if (!std::filesystem::exists(path, ignored)) return beside.string();
  // A run directory has its own copy of the target, and does not use the path in its plan.
  const bool is_recorded = std::filesystem::exists(directory / "ordeal.log", ignored) ||
                           std::filesystem::exists(directory / "test.json", ignored);
  if (!is_recorded && !std::filesystem::equivalent(path, beside, ignored)) warn_of_hidden_file(setting, beside);
  return path;
}

std::string name_or_path_of(const Setting& setting) {
  std::string text = text_of(setting);
  return text.find('/') != std::string::npos || text.ends_with(".yaml") ? file_path_of(setting) : text;
}

}  // namespace ordeal::harness
