// `ordeal targets check TARGET`: shows what a target's file says, and tests whether it is true.

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <memory>

#include "harness/batch/import/target_binary.h"
#include "harness/cli/run_flags.h"
#include "harness/cli/subcommands.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/results/exit_code.h"
#include "harness/run/process/program.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/target.h"
#include "harness/study/next_step.h"
#include "harness/study/target/check_target.h"
#include "harness/study/target/explain.h"

namespace ordeal::harness {
namespace {

struct TargetsFlags {
  std::string target;
  std::string binary;
  std::string store = "store";
  int nodes = 0;  // 0: not specified
  bool only_explain = false;
  bool without_faults = false;
};

// A new folder below `parent`, named by the time, so that it holds nothing of an earlier check.
std::filesystem::path new_folder(const std::filesystem::path& parent) {
  const std::string name = time_stamp();
  std::filesystem::create_directories(parent);
  std::filesystem::path folder = parent / name;
  for (int number = 2; !std::filesystem::create_directory(folder); ++number) {
    folder = parent / fmt::format("{}-{}", name, number);
  }
  return folder;
}

int check_target(const TargetsFlags& flags) {
  TargetCheck request;
  request.target = load_target(flags.target, config_directory());
  request.nodes = flags.nodes > 0 ? flags.nodes : nearest_size(request.target, 3);
  if (const auto lack = Capabilities(request.target).lack_of(SizeNeed{request.nodes})) {
    throw ConfigError("--nodes: " + lack->reason);
  }
  request.nodes = cluster_size(request.target, request.nodes);
  request.file = std::filesystem::absolute(find_target(flags.target, config_directory()));
  request.faults = !flags.without_faults;
  fmt::print("{} ({})\n{}", request.target.name, find_target(flags.target, config_directory()).string(),
             explain(request.target));
  std::fflush(stdout);
  if (flags.only_explain) return static_cast<int>(ExitCode::valid);
  request.binary = target_binary(flags.binary, request.target);
  request.folder = new_folder(std::filesystem::absolute(flags.store) / "targets-check" / request.target.name);
  const int code = check_target(request);
  if (code == 0) print_next(search_command(flags.target, flags.binary));
  return code;
}

}  // namespace

Action declare_targets(CLI::App& app) {
  auto flags = std::make_shared<TargetsFlags>();
  CLI::App* command = app.add_subcommand("check", "Explain a target file and test it on a small cluster");
  command->add_option("TARGET", flags->target, "Target file, or a name from `ordeal list targets`")->required();
  command
      ->add_option("--nodes", flags->nodes,
                   "Number of nodes to start (default: 3, or the closest size that the target supports)")
      ->check(CLI::Range(1, 250));
  add_store(*command, flags->store, "the nodes' logs and data");
  command->add_option("--binary", flags->binary, "Server executable (overrides the target file)")->type_name("FILE");
  add_maelstrom(*command, [flags](const std::string& target, const std::string& binary) {
    flags->target = target;
    flags->binary = binary;
  });
  command->add_flag("--explain", flags->only_explain, "Only explain the target file; do not start a cluster");
  command->add_flag("--without-faults", flags->without_faults,
                    "Test probes and operations, but no faults, activities or deterministic mode");
  const std::string footer =
      "Example: ordeal targets check configs/targets/raftd.yaml\n"
      "\nExit codes:\n"
      "  0    No test failed\n"
      "  254  Usage error, invalid target file or unusable executable; no node was started\n"
      "  255  The cluster did not start, or a test failed";
  app.footer(footer);
  command->footer(footer);
  app.require_subcommand(1);
  return [flags] { return check_target(*flags); };
}

}  // namespace ordeal::harness
