#include "harness/batch/import/target_binary.h"

#include <fmt/format.h>

#include "harness/cluster/builds/find_binary.h"
#include "harness/cluster/builds/image.h"
#include "harness/cluster/builds/version.h"
#include "harness/cluster/commands/test_template.h"
#include "harness/run/process/program.h"
#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {
namespace {

std::string why_missing(const Target& target) {
  const std::filesystem::path written = target.binary;
  const bool is_path = written.has_parent_path();
  const std::string where = is_path ? fmt::format("is missing or not executable (looked for {})",
                                                  std::filesystem::absolute(written).lexically_normal().string())
                                    : "was not found in ordeal's directory or on PATH";
  const std::string cure =
      !target.install_hint.empty()
          ? target.install_hint
          : fmt::format("build or install it; if it is next to the target file, set `binary` to \"${{here}}/{}\"",
                        written.filename().string());
  return fmt::format("target {}: the binary \"{}\" {}; {}", target.name, target.binary, where, cure);
}

std::filesystem::path find_build(const std::string& instead, const Target& target) {
  if (target.image) {
    std::filesystem::path image = std::filesystem::absolute(instead.empty() ? target.binary : instead);
    load_image(image, *target.image);
    return image;
  }
  if (!instead.empty()) {
    // This is a path, even without a slash: a user who names a file does not mean another one with this name on PATH.
    const auto binary = find_binary(std::filesystem::absolute(instead).string(), {});
    // A command that passes it to another program may take a jar or a directory.
    if (!binary && !target.command.empty() && target.command.front() != "${binary}" && std::filesystem::exists(instead))
      return std::filesystem::absolute(instead).lexically_normal();
    if (!binary) throw ConfigError(fmt::format("--binary {}: no such file, or the file is not executable", instead));
    return *binary;
  }
  const auto binary = find_binary(target.binary, program_file().parent_path());
  if (!binary) throw ConfigError(why_missing(target));
  return *binary;
}

}  // namespace

std::filesystem::path target_binary(const std::string& instead, const Target& target, bool is_stored) {
  test_commands(target);  // a mistake in them is a usage error too
  std::filesystem::path build = find_build(instead, target);
  // --binary may name a wrapper or a development build, which prints no version.
  if (instead.empty() || !is_stored) require_version(target, build, /*may_be_unknown=*/!instead.empty());
  return build;
}

}  // namespace ordeal::harness
