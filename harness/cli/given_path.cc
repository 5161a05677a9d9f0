#include "harness/cli/given_path.h"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <system_error>
#include <vector>

#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/schema/suggestion.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

std::string cure_for(const fs::path& missing) {
  std::error_code ignored;
  const char* store = std::getenv("ORDEAL_STORE");
  const fs::path in_store = fs::path(store == nullptr ? "store" : store) / missing;
  if (fs::exists(in_store, ignored)) return fmt::format("did you mean {}?", quotable_path(in_store));
  const fs::path folder = missing.parent_path();
  std::vector<std::string> names;
  for (fs::directory_iterator entry(folder.empty() ? "." : folder, ignored), end; !ignored && entry != end;
       entry.increment(ignored)) {
    names.push_back(entry->path().filename().string());
  }
  const std::string_view near = similar_word(missing.filename().string(), {names.begin(), names.end()});
  if (near.empty()) return fmt::format("looked for {}", quotable_path(fs::absolute(missing, ignored)));
  return fmt::format("did you mean {}?", quotable_path(folder / near));
}

}  // namespace

void must_exist(const std::string& path) {
  std::error_code error;
  if (path == "-" || fs::status(path, error).type() != fs::file_type::not_found) return;
  throw ConfigError(fmt::format("{}: no such file or directory; {}", quotable_path(path), cure_for(path)));
}

}  // namespace ordeal::harness
