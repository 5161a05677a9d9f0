#include "harness/cluster/builds/version.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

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

// "kv2 v3.5.1-rc.2" -> 3, 5, 1. A name may contain digits, so a number with dots has priority. Empty: there is none.
std::vector<std::uint64_t> numbers_of(re2::StringPiece text) {
  re2::StringPiece version;
  if (!RE2::PartialMatch(text, R"((\d+(?:\.\d+)+))", &version)) RE2::PartialMatch(text, R"(\b[vV]?(\d+))", &version);
  std::vector<std::uint64_t> numbers;
  for (std::uint64_t number = 0; RE2::FindAndConsume(&version, R"((\d+))", &number);) numbers.push_back(number);
  return numbers;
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

bool is_version(std::string_view printed) {
  return !numbers_of(printed).empty();
}

bool is_older(std::string_view version, std::string_view than) {
  std::vector<std::uint64_t> ours = numbers_of(version), theirs = numbers_of(than);
  ours.resize(theirs.size());  // a missing number is 0, and a further one cannot make it older
  return ours < theirs;
}

std::string require_version(const Target& target, const std::filesystem::path& binary, bool may_be_unknown) {
  if (!target.version) return "";
  auto [version, why_not] = ask_version(target, binary);
  if (may_be_unknown && !is_version(version)) return version;
  if (why_not.empty() && is_older(version, target.version->at_least)) {
    why_not = fmt::format("{}: version {} is installed, but the target file requires {} or newer", binary.native(),
                          version, target.version->at_least);
  }
  if (why_not.empty()) return version;
  throw ConfigError(fmt::format("target {}: {}; {}", target.name, why_not,
                                target.install_hint.empty() ? "install a newer version" : target.install_hint));
}

std::string require_other_version(Target target, const std::filesystem::path& binary) {
  if (!target.version) return "";
  const OtherVersion other = std::exchange(target.upgrade, std::nullopt).value();
  const auto names_binary = [](const std::string& word) { return word.find("${binary}") != std::string::npos; };
  const auto is_replaced = [&](const std::string& word) {
    return std::ranges::count(target.command, word) > 0 && std::ranges::count(other.command, word) == 0;
  };
  if (!other.command.empty() && std::ranges::any_of(target.version->command, is_replaced)) return "";
  if (!other.image && !other.binary.empty() && std::ranges::none_of(target.version->command, names_binary)) return "";
  target.name += ": upgrade";
  target.image = other.image;
  return require_version(target, binary, /*may_be_unknown=*/true);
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
