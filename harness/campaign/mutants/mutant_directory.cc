#include "harness/campaign/mutants/mutant_directory.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/cluster/builds/find_binary.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/schema/reader.h"
#include "os/log.h"

namespace ordeal::harness {

namespace fs = std::filesystem;

std::vector<Mutant> load_mutants(const fs::path& folder) {
  std::vector<fs::path> patches;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator(folder, error)) {
    if (entry.path().extension() == ".patch") patches.push_back(entry.path());
  }
  if (patches.empty()) {
    throw ConfigError(
        fmt::format("{}: no mutants found; expected NAME.patch files in this directory", quotable_path(folder)));
  }
  std::sort(patches.begin(), patches.end());
  std::vector<Mutant> mutants;
  for (const fs::path& patch : patches) {
    mutants.push_back(parse_mutant(read_input_file(patch, "mutant"), patch.stem().string(), quotable_path(patch)));
  }
  return mutants;
}

fs::path mutant_binary(const std::string& name, const fs::path& folder, const fs::path& program) {
  if (name.find('/') != std::string::npos) {
    if (const auto binary = find_binary(fs::absolute(name), {})) return *binary;
    throw ConfigError(fmt::format("{}: no such file, or the file is not executable", quotable_path(name)));
  }
  const YamlNode root = parse_document(read_input_file(folder / "builds.yaml", "builds file"), folder / "builds.yaml");
  const Section builds({root, ""}, {"prefix", "install"});
  fs::path binary =
      program.parent_path() / (text_of(builds.require("prefix", "specify how binaries are named")) + name);
  if (!find_binary(binary, {})) {
    throw ConfigError(fmt::format("the mutants are not built ({} is missing); {}", quotable_path(binary),
                                  text_of(builds.require("install", "specify how to build the mutants"))));
  }
  if (std::error_code no_patch;
      fs::last_write_time(binary) < fs::last_write_time(folder / (name + ".patch"), no_patch)) {
    os::log_warning("{} is older than its patch; rebuild it", binary.string());
  }
  return binary;
}

fs::path find_mutant_plan(const std::string& name, const fs::path& configs) {
  if (constexpr std::string_view prefix = "scenarios/"; name.starts_with(prefix) && !name.ends_with(".yaml")) {
    return find_named_file(name.substr(prefix.size()), {configs / "scenarios"}, "scenario");
  }
  const fs::path named = find_named_file(name, {configs / "campaigns", configs / "mutants", configs}, "plan");
  for (const fs::path& file : {named, configs.parent_path() / named}) {
    if (fs::is_regular_file(file)) return file;
  }
  throw ConfigError(fmt::format("{}: no such plan", quotable_path(name)));
}

}  // namespace ordeal::harness
