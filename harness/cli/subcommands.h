// The subcommands of `ordeal`. Each function declares its flags, with an example, and returns what the command does.

#pragma once

#include <functional>

namespace CLI {
class App;
}

namespace ordeal::harness {

// Runs after the flags were parsed; returns the exit code (exit_code.h). May throw what report_failure() understands.
using Action = std::function<int()>;

struct Subcommand {
  const char* name;
  const char* summary;
  Action (*declare)(CLI::App& app);
  const char* group;  // its heading in --help; empty: hidden
};

// Each is defined in NAME_command.cc, or in test_command.cc.
Action declare_run(CLI::App& app);
Action declare_check(CLI::App& app);
Action declare_convert(CLI::App& app);
Action declare_report(CLI::App& app);
Action declare_campaign(CLI::App& app);
Action declare_serve(CLI::App& app);
Action declare_explain(CLI::App& app);
Action declare_shrink(CLI::App& app);
Action declare_replay(CLI::App& app);
Action declare_doctor(CLI::App& app);
Action declare_bisect(CLI::App& app);
Action declare_list(CLI::App& app);
Action declare_mutants(CLI::App& app);
Action declare_adapter(CLI::App& app);
Action declare_scenario(CLI::App& app);
Action declare_compare(CLI::App& app);
Action declare_targets(CLI::App& app);
Action declare_plan(CLI::App& app);
Action declare_schema(CLI::App& app);
Action declare_init(CLI::App& app);
Action declare_help(CLI::App& app);
Action declare_complete(CLI::App& app);
Action declare_execute(CLI::App& app);
Action declare_agent(CLI::App& app);
Action declare_supervise(CLI::App& app);

}  // namespace ordeal::harness
