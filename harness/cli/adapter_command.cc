// `ordeal adapter check CMD...`: does a program follow the protocol of adapters?

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <memory>

#include "harness/cli/subcommands.h"
#include "harness/cluster/adapter/adapter_check.h"
#include "harness/cluster/adapter/adapter_program.h"
#include "harness/cluster/sandbox/isolation.h"
#include "harness/record/results/exit_code.h"
#include "harness/run/process/guarded_sandbox.h"
#include "harness/run/process/program.h"
#include "harness/spec/schema/config_error.h"

namespace ordeal::harness {
namespace {

void print_trial(const AdapterTrial& trial) {
  fmt::print("{:<7} {}\n", trial.broken.empty() ? "ok" : "FAIL", trial.promise);
  if (!trial.broken.empty()) fmt::print("        {}\n", trial.broken);
  std::fflush(stdout);
}

int check_and_tell(const std::vector<std::string>& command) {
  std::vector<AdapterTrial> trials;
  try {
    trials = check_adapter(command, print_trial);
  } catch (const AdapterError& error) {
    const bool quoted = command.size() == 1 && command.front().find(' ') != std::string::npos;
    throw ConfigError(error.what() + std::string(quoted ? ", without quotes around the whole command" : ""));
  }
  const auto broken = std::ranges::count_if(trials, [](const AdapterTrial& trial) { return !trial.broken.empty(); });
  fmt::print("{}\n", broken == 0 ? "The adapter passed all tests."
                                 : fmt::format("The adapter failed {} of {} tests; see "
                                               "docs/reference/adapter-protocol.md",
                                               broken, trials.size()));
  if (broken == 0) print_next({"init", "my-server", "--client", "adapter"});
  std::fflush(stdout);
  return static_cast<int>(broken == 0 ? ExitCode::valid : ExitCode::violated);
}

}  // namespace

Action declare_adapter(CLI::App& app) {
  auto command = std::make_shared<std::vector<std::string>>();
  CLI::App* check_app = app.add_subcommand("check", "Test that an adapter follows the protocol (no cluster needed)");
  check_app->add_option("CMD", *command, "Adapter executable and arguments, as in the `adapter` key of a target file")
      ->required();
  check_app->prefix_command();
  check_app->footer(
      "Example: ordeal adapter check python3 configs/targets/adapters/redis.py\n"
      "\nExit codes:\n"
      "  0    The adapter passed all tests\n"
      "  1    The adapter failed a test\n"
      "  254  Usage error, or the adapter cannot be started");
  app.require_subcommand(1);
  app.footer("Example: ordeal adapter check python3 configs/targets/adapters/redis.py");
  // It runs in a sandbox, so that everything that the adapter starts ends with it.
  return [command, check_app] {
    for (const std::string& word : check_app->remaining()) command->push_back(word);
    return run_in_guarded_sandbox([&] { return check_and_tell(*command); }, network_for(Target()));
  };
}

}  // namespace ordeal::harness
