#include "harness/config/path_setting.h"

#include <filesystem>
#include <system_error>

#include "harness/config/plain_text.h"

namespace ordeal::harness {

std::string file_path_of(const Setting& setting) {
  std::string path = text_of(setting);
  const std::string& origin = setting.node.place.origin;
  std::error_code ignored;
  if (is_override(origin) || std::filesystem::exists(path, ignored)) return path;
  const std::filesystem::path beside =
      std::filesystem::path(origin).parent_path() / std::filesystem::path(path).lexically_normal();
  return std::filesystem::exists(beside, ignored) ? beside.string() : path;
}

std::string name_or_path_of(const Setting& setting) {
  std::string text = text_of(setting);
  return text.find('/') != std::string::npos || text.ends_with(".yaml") ? file_path_of(setting) : text;
}

}  // namespace ordeal::harness
