#include "harness/cluster/builds/version.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>

#include "harness/cluster/builds/build_files.h"
#include "harness/cluster/builds/container.h"
#include "harness/cluster/nodes/node_description.h"
#include "harness/cluster/probes/probe_cache.h"
#include "harness/cluster/sandbox/init.h"
#include "harness/cluster/sandbox/isolation.h"
#include "harness/record/redaction/printable.h"
#include "harness/spec/schema/config_error.h"
#include "harness/text/sha256.h"

namespace ordeal::harness {

namespace {

constexpr std::chrono::seconds answers_within{20};  // a Java virtual machine may take a while to start

// Removes the first part of the version and returns it as a number; 0 if it is missing.
std::uint64_t take_part(std::string_view& version) {
  const std::string_view part = version.substr(0, version.find('.'));
  version.remove_prefix(std::min(part.size() + 1, version.size()));
  std::uint64_t number = 0;
  std::from_chars(part.data(), part.data() + part.size(), number);
  return number;
}

// A container without the files of a node.
std::shared_ptr<Container> bare_container(Target target, const std::filesystem::path& image) {
  target.directory.clear();
  target.image->volumes.emplace();
  target.image->mounts.clear();
  NodeVariables variables;
  variables.data = "/run/version/data";
  std::filesystem::create_directories(variables.data);
  auto container = std::make_shared<Container>(target, image);
  container->mount({.name = "version", .address = ""}, variables, /*first=*/true);
  return container;
}

// Runs a program in the network of the harness, and returns its output.
ProbeResponse output_of(const std::vector<std::string>& command, const Target& target,
                        const std::filesystem::path& binary) {
  NodeProbe question;
  question.question = {.way = ProbeSpec::Way::command, .command = command};
  question.executable = find_executable(target, command.front(), binary);
  if (target.image) question.node.container = bare_container(target, binary);
  question.node.network_namespace = -1;
  question.folder = "/";
  return ask_and_wait(question, answers_within);
}

struct ReportedVersion {
  std::string version;
  std::string why_not;  // why the version is unknown; empty: it is known
};

// Asks in the way that the target's `version` describes.
ReportedVersion ask_version(const Target& target, const std::filesystem::path& binary) {
  const Image image = target.image ? load_image(binary, *target.image) : Image{.entrypoint = {binary.native()}};
  if (target.image && !in_own_network()) {  // an image can be mounted only in a sandbox
    const os::Descriptor result = os::memory_file();
    const int failed = run_in_sandbox(
        [&] {
          const ReportedVersion reported = ask_version(target, binary);
          return result.write_all(reported.version + reported.why_not) && reported.why_not.empty() ? 0 : 1;
        },
        network_for(target));
    const std::string text = result.read_at(0, result.size());
    return failed == 0 ? ReportedVersion{text, ""}
                       : ReportedVersion{"", "the version probe failed in the image: " + text};
  }
  NodeVariables variables;
  variables.binary = image.entrypoint_text();
  const std::vector<std::string> command = substitute(target.version->command, variables);
  const std::string asked = fmt::format("{}", fmt::join(command, " "));
  ProbeResponse answer;
  const std::string version = cached_probe(image.sha256 + asked + "\n" + target.version->pattern, binary, [&] {
    answer = output_of(command, target, binary);
    std::string match;
    if (answer.status != 0)
      re2::RE2::PartialMatch(answer.body, re2::RE2(target.version->pattern, re2::RE2::Quiet), &match);
    return match;
  });
  if (!version.empty()) return {.version = version, .why_not = {}};
  if (answer.status == 0) return {.version = {}, .why_not = fmt::format("{}: {}", asked, answer.error)};
  return {.version = {},
          .why_not = fmt::format("`{}` printed no version that matches {}: {}", asked, target.version->pattern,
                                 printable_answer(answer.body, 200))};
}

}  // namespace

bool is_older(std::string_view version, std::string_view than) {
  while (!version.empty() || !than.empty()) {
    const std::uint64_t one = take_part(version), other = take_part(than);
    if (one != other) return one < other;
  }
  return false;
}

void require_version(const Target& target, const std::filesystem::path& binary) {
  if (!target.version) return;
  ReportedVersion reported = ask_version(target, binary);
  if (reported.why_not.empty() && is_older(reported.version, target.version->at_least)) {
    reported.why_not = fmt::format("version {} is installed, but the target file requires {} or newer",
                                   reported.version, target.version->at_least);
  }
  if (reported.why_not.empty()) return;
  throw ConfigError(fmt::format("target {}: {}; {}", target.name, reported.why_not,
                                target.install_hint.empty() ? "install a newer version" : target.install_hint));
}

std::string version_of(const Target& target, const std::filesystem::path& binary) {
  return target.version ? ask_version(target, binary).version : "";
}

Build build_of(const Target& target, const std::filesystem::path& binary) {
  Build build{.program = std::filesystem::absolute(binary).string()};
  build.version = version_of(target, binary);
  if (target.image && target.build.empty()) {
    build.sha256 = load_image(binary, *target.image).sha256;
    return build;
  }
  const std::vector<std::filesystem::path> files = build_files(target, binary);
  for (const auto& file : files) build.sha256 += cached_probe("sha256", file, [&] { return sha256_of_file(file); });
  if (files.size() > 1) build.sha256 = sha256_of_text(build.sha256);
  return build;
}

}  // namespace ordeal::harness
