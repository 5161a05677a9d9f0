#include "harness/spec/schema/input_file.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <set>
#include <system_error>

#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/schema/stored_names.h"
#include "harness/spec/schema/suggestion.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

// Which shipped file shows what such a one looks like; empty: none does.
std::string example_of(const std::string& what) {
  if (what == "plan") return ", such as configs/quickstart.yaml";
  if (what == "target") return ", such as configs/targets/raftd.yaml";
  if (what == "scenario") return ", such as configs/scenarios/split-brain.yaml";
  if (what == "campaign") return ", such as configs/campaigns/night.yaml";
  return "";
}

// Suggests a file with a similar name in the same folder, or says where to look.
std::string cure_for_missing(const fs::path& file, const std::string& what) {
  const fs::path folder = file.has_parent_path() ? file.parent_path() : fs::path(".");
  const std::vector<std::string> files = yaml_files(folder);
  const std::string_view near = similar_word(file.stem().string(), {files.begin(), files.end()});
  if (!near.empty()) {
    const std::string name = std::string(near) + ".yaml";
    return fmt::format("did you mean {}?", file.has_parent_path() ? (folder / name).string() : name);
  }
  std::error_code ignored;
  return fmt::format("looked for {}; specify the path of a {}{}", fs::absolute(file, ignored).string(), what,
                     example_of(what));
}

}  // namespace

bool is_in_run_directory(const fs::path& file) {
  const auto has = [&](const char* name) {
    std::error_code ignored;
    return fs::exists(file.parent_path() / name, ignored);
  };
  return has("plan.yaml") && has("target.yaml") && (has("history.jsonl") || has("results.json"));
}

std::string read_input_file(const fs::path& file, const std::string& what) {
  const std::string shown = quotable_path(file);
  if (file.empty()) throw ConfigError(fmt::format("the {0} path is empty; specify the path of a {0}", what));
  std::error_code error;
  const fs::file_status status = fs::status(file, error);
  if (status.type() == fs::file_type::not_found) {
    throw ConfigError(fmt::format("{}: no such file; {}", shown, cure_for_missing(file, what)));
  }
  if (status.type() == fs::file_type::none)
    throw ConfigError(fmt::format("{}: {}; check the path", shown, error.message()));
  if (status.type() == fs::file_type::directory) {
    throw ConfigError(fmt::format("{}: is a directory; specify a {} file", shown, what));
  }
  errno = 0;
  std::ifstream stream(file, std::ios::binary);
  if (!stream) {
    const std::string reason = std::generic_category().message(errno);
    throw ConfigError(fmt::format("{}: cannot be read: {}; check its permissions", shown, reason));
  }
  const std::size_t limit_mib = what == "scenario" ? 16 : 1;  // a generated scenario can have hundreds of episodes
  std::string text;
  for (std::string block(64 << 10, '\0'); stream && text.size() <= limit_mib << 20;) {
    stream.read(block.data(), std::ssize(block));
    text.append(block, 0, static_cast<std::size_t>(stream.gcount()));
  }
  if (text.size() > limit_mib << 20) {
    throw ConfigError(
        fmt::format("{}: the file exceeds the {} MiB limit for a {}; check the path", shown, limit_mib, what));
  }
  return is_in_run_directory(file) ? with_current_names(std::move(text), what, file) : text;
}

fs::path find_named_file(const std::string& name, const std::vector<fs::path>& folders, const std::string& what) {
  if (name.find('/') != std::string::npos || name.ends_with(".yaml")) return name;
  std::set<std::string> known;
  std::string looked_for;
  std::error_code ignored;
  for (const fs::path& folder : folders) {
    const fs::path file = folder / (name + ".yaml");
    if (fs::exists(file, ignored)) return file;
    for (const std::string& other : yaml_files(folder)) known.insert(other);
    looked_for += (looked_for.empty() ? "" : " and ") + file.string();
  }
  const std::string cure =
      fs::exists(name + ".yaml", ignored) ? fmt::format("did you mean ./{}.yaml?", quotable(name))
      : known.empty()
          ? fmt::format("specify the path of a {} file, or run ./install.sh to install the bundled files", what)
          : suggestion(name, {known.begin(), known.end()});
  throw ConfigError(fmt::format("{0} {1}: no such {0}, looked for {2}; {3}", what, quotable(name), looked_for, cure));
}

std::vector<std::string> yaml_files(const fs::path& folder) {
  std::vector<std::string> names;
  std::error_code error;
  for (fs::directory_iterator entry(folder, error), end; !error && entry != end; entry.increment(error)) {
    if (entry->path().extension() == ".yaml") names.push_back(entry->path().stem().string());
  }
  std::sort(names.begin(), names.end());
  return names;
}

}  // namespace ordeal::harness
