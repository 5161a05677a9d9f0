// `ordeal help COMMAND`: the same as `ordeal COMMAND --help`.

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <memory>

#include "harness/cli/subcommands.h"
#include "harness/record/results/exit_code.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/suggestion.h"

namespace ordeal::harness {
namespace {

const CLI::App& command_named(const CLI::App& app, const std::string& name) {
  std::vector<std::string> known;
  for (const CLI::App* command : app.get_subcommands([](const CLI::App* one) { return !one->get_group().empty(); })) {
    if (command->get_name() == name) return *command;
    known.push_back(command->get_name());
  }
  const std::string cure = known.empty() ? fmt::format("use `ordeal help {}`", app.get_name())
                                         : suggestion(name, {known.begin(), known.end()});
  throw ConfigError(fmt::format("help {}: no such command; {}", name, cure));
}

}  // namespace

Action declare_help(CLI::App& app) {
  auto names = std::make_shared<std::vector<std::string>>();
  app.add_option("COMMAND", *names, "Command to describe, such as `run` or `targets check`");
  app.footer("Example: ordeal help run");
  return [&app, names] {
    const CLI::App* of = app.get_parent();
    std::string called;
    for (const std::string& name : *names) {
      called += (called.empty() ? "" : " ") + of->get_name();
      of = &command_named(*of, name);
    }
    // App::help() of the root would describe the command that was chosen, which is `help` itself; so ask the named one.
    const std::string name = called.empty() ? of->get_name() : called + " " + of->get_name();
    fmt::print("{}", of->get_formatter()->make_help(of, name, CLI::AppFormatMode::Normal));
    return static_cast<int>(ExitCode::valid);
  };
}

}  // namespace ordeal::harness
