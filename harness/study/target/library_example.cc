#include "harness/study/target/library_example.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {

void copy_library_example(const std::filesystem::path& libraries, const std::string& name,
                          const std::filesystem::path& to) {
  namespace fs = std::filesystem;
  std::set<std::string> known;
  for (const fs::directory_entry& entry : fs::directory_iterator(libraries)) {
    if (entry.is_directory()) known.insert(entry.path().filename());
  }
  if (!known.contains(name))
    throw ConfigError(fmt::format("--library {}: no such example; choose one of {}", name, fmt::join(known, ", ")));
  if (fs::exists(to) && !(fs::is_directory(to) && fs::is_empty(to)))
    throw ConfigError(fmt::format("{}: already exists; choose another name, or remove it", to.string()));
  fs::create_directories(to);
  fs::copy(libraries / name, to, fs::copy_options::recursive);
}

}  // namespace ordeal::harness
