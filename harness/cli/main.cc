// The program `ordeal`: one table of subcommands.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdlib>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/cli/one_of.h"
#include "harness/cli/subcommands.h"
#include "harness/cli/unknown_word.h"
#include "harness/cli/version_text.h"
#include "harness/cluster/sandbox/isolation.h"
#include "harness/record/redaction/printable.h"
#include "harness/record/redaction/secrets.h"
#include "harness/record/results/exit_code.h"
#include "harness/run/process/failure.h"
#include "harness/spec/schema/config_error.h"
#include "harness/text/terminal_text.h"
#include "nemesis/inject/network/firewall.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

constexpr const char* main_group = "Main commands";
constexpr const char* study_failure_group = "Study a failure";
constexpr const char* write_tests_group = "Write tests";
constexpr const char* other_tasks_group = "Other tasks";

constexpr Subcommand subcommands[] = {
    {"init", "Create a target file, or CI jobs, for your own system", declare_init, main_group},
    {"targets", "Explain a target file and test it on a cluster", declare_targets, main_group},
    {"campaign", "Search for bugs with many runs, and group their failures", declare_campaign, main_group},
    {"run", "Run one plan or scenario, and check its history", declare_run, main_group},
    {"shrink", "Reduce a failed run to a small plan or scenario", declare_shrink, main_group},
    {"replay", "Repeat a recorded run and measure how often it fails", declare_replay, main_group},
    {"report", "Regenerate the report of a run, or bundle it for a bug report", declare_report, study_failure_group},
    {"explain", "Find by experiment what a failure needs", declare_explain, study_failure_group},
    {"bisect", "Find the commit that introduced a failure", declare_bisect, study_failure_group},
    {"serve", "Browse runs and campaigns in a web browser", declare_serve, study_failure_group},
    {"list", "List plans, targets, workloads, faults, scenarios and more", declare_list, write_tests_group},
    {"scenario", "Run several scenarios, and print a table of their verdicts", declare_scenario, write_tests_group},
    {"plan", "Validate a plan without running it", declare_plan, write_tests_group},
    {"adapter", "Test that an adapter follows the adapter protocol", declare_adapter, write_tests_group},
    {"schema", "Print the JSON Schema of a kind of YAML file", declare_schema, write_tests_group},
    {"doctor", "Check which features and faults this machine supports", declare_doctor, other_tasks_group},
    {"check", "Check a recorded history or run directory", declare_check, other_tasks_group},
    {"convert", "Convert a history to another format, or compress it", declare_convert, other_tasks_group},
    {"compare", "Run one plan on several targets and compare the results", declare_compare, other_tasks_group},
    {"mutants", "Measure how many planted bugs are found, and how fast", declare_mutants, other_tasks_group},
    {"help", "Print the help of a command", declare_help, other_tasks_group},
    {"complete", "", declare_complete, ""},
    {"execute", "", declare_execute, ""},
    {"agent", "", declare_agent, ""},
    {"supervise", "", declare_supervise, ""},
};

// The choices of a flag as "a, b, c", if there are too many to show beside its name; otherwise empty.
std::string long_choice_list(const CLI::Option& option) {
  constexpr std::size_t longest_inline = 40;
  const std::string type = option.get_type_name();
  const std::size_t brace = type.find('{');
  if (option.get_positional() || brace == std::string::npos || type.size() - brace <= longest_inline) return "";
  return CLI::detail::find_and_replace(type.substr(brace + 1, type.size() - brace - 2), ",", ", ");
}

// Wraps the description of each flag, and appends the details that CLI11 would print in its own notation.
class HelpFormatter : public CLI::Formatter {
 public:
#if CLI11_VERSION_MAJOR * 100 + CLI11_VERSION_MINOR >= 207  // these versions would wrap the text a second time
  HelpFormatter() {
    right_column_width(100);
    enable_footer_formatting(false);
  }
#endif

  // Hides a flag that has no description. A hidden group would leave an empty line.
  std::string make_option(const CLI::Option* option, bool is_positional) const override {
    return option->get_description().empty() ? "" : CLI::Formatter::make_option(option, is_positional);
  }

  std::string make_option_name(const CLI::Option* option, bool is_positional) const override {
    const std::vector<std::string>& names = option->get_lnames();
    return names.size() > 1 ? "--" + names.front() : CLI::Formatter::make_option_name(option, is_positional);
  }

  std::string make_option_opts(const CLI::Option* option) const override {
    if (option->get_positional() || option->get_items_expected_max() == 0) return "";
    if (!long_choice_list(*option).empty()) return " NAME";
    const std::string type = option->get_type_name();  // "TEXT:{a,b}", "INT:INT in [1 - 64]", "ADDRESS:PORT"
    if (const std::size_t choices = type.find('{'); choices != std::string::npos) return " " + type.substr(choices);
    return type.starts_with("INT") || type.starts_with("UINT") || type.starts_with("FLOAT") ? " N" : " " + type;
  }

  std::string make_option_desc(const CLI::Option* option) const override {
    constexpr std::size_t line_width = 100;
    std::string text = option->get_description();
    if (option->get_required() && !option->get_positional()) text += " (required)";
    if (!option->get_default_str().empty()) text += fmt::format(" (default: {})", option->get_default_str());
    if (!option->get_envname().empty()) text += fmt::format(" (environment: {})", option->get_envname());
    const std::vector<std::string>& names = option->get_lnames();
    for (std::size_t at = 1; at < names.size(); ++at) text += fmt::format(" (alias: --{})", names[at]);
    if (const std::string choices = long_choice_list(*option); !choices.empty()) text += ". Choices: " + choices;
    return fmt::format("{}", fmt::join(wrapped(text, line_width - get_column_width()), "\n"));
  }
};

// A flag that every command accepts. It only sets its variable, so that child runs inherit the value.
struct GlobalFlag {
  const char *name, *variable, *fallback, *description;
  std::span<const char* const> choices;

  CLI::Validator validator() const { return one_of({choices.begin(), choices.end()}); }

  void declare(CLI::App& app) const {
    const auto set = [this](const std::string& value) { ::setenv(variable, value.c_str(), 1); };
    const std::string help = fmt::format("{} (default: {}) (environment: {})", description, fallback, variable);
    const bool is_listed = app.get_parent() == nullptr;
    app.add_option_function<std::string>(name, set, is_listed ? help : "")->check(validator());
    for (CLI::App* command : app.get_subcommands([](CLI::App*) { return true; })) declare(*command);
  }

  template <typename Choice>
  Choice chosen() const {
    const char* given = std::getenv(variable);
    const std::string value = given == nullptr || *given == '\0' ? fallback : given;
    if (const std::string error = validator()(value); !error.empty())
      throw ConfigError(fmt::format("{}: {}", variable, error));
    return static_cast<Choice>(std::find(choices.begin(), choices.end(), value) - choices.begin());
  }
};

constexpr GlobalFlag log_level_flag{"--log-level", "ORDEAL_LOG_LEVEL", "info",
                                    "Lowest level of the diagnostics to print", os::log_level_names};
constexpr GlobalFlag firewall_flag{"--firewall", "ORDEAL_FIREWALL", "auto",
                                   "Firewall for partitions and packet faults on this machine",
                                   nemesis::firewall_names};
constexpr GlobalFlag isolation_flag{
    "--isolation", "ORDEAL_ISOLATION", "auto",
    "Whether the nodes need namespaces; `auto` does without them only for a `self-contained` target, such as raftd",
    isolation_names};

void limit_flags_to_one_argument(CLI::App& app) {
  for (CLI::Option* option : app.get_options()) {
    if (!option->get_positional()) option->allow_extra_args(false);
  }
  for (CLI::App* command : app.get_subcommands([](CLI::App*) { return true; })) limit_flags_to_one_argument(*command);
}

// A flag with a list takes all arguments up to the next flag, as in `run PLAN --set a=1 b=2`. In `run --set a=1 PLAN
// --seed 7` that includes the plan. So after an error, a second attempt gives each flag only one argument.
int parse_and_run(int argc, char** argv, const std::optional<std::string>& first_error = std::nullopt) {
  CLI::App app("Inject faults into a cluster of real processes and check its consistency guarantees", "ordeal");
  app.footer(
      "Example: ordeal run quickstart --seed 7\n\n"
      "For your own server, start with `ordeal init`. Each result names the next command.\n"
      "Run `ordeal help COMMAND` for the flags of a command and an example.");
  app.set_version_flag("--version", std::string(version_text()));
  app.formatter(std::make_shared<HelpFormatter>());
  app.require_subcommand(1);
  std::vector<std::pair<CLI::App*, Action>> actions;
  // Declaring the flags of all commands takes longer than checking a small history.
  const std::string_view first = argc > 1 ? argv[1] : "";
  const bool needs_all = first == "help" || first == "complete" ||
                         std::ranges::find(subcommands, first, &Subcommand::name) == std::end(subcommands);
  for (const Subcommand& subcommand : subcommands) {
    if (!needs_all && subcommand.name != first) continue;
    CLI::App* command = app.add_subcommand(subcommand.name, subcommand.summary)->group(subcommand.group);
    actions.emplace_back(command, subcommand.declare(*command));
  }
  log_level_flag.declare(app);
  firewall_flag.declare(app);
  isolation_flag.declare(app);
  if (first_error) limit_flags_to_one_argument(app);
  try {
    app.parse(argc, argv);
  } catch (const CLI::Success& asked) {  // --help, --version
    return app.exit(asked);
  } catch (const CLI::ParseError& error) {
    const std::string_view said = error.what();
    const char* const more = said.ends_with('?') ? "" : "; run with --help for usage";
    const std::string message = unknown_word(app).value_or(fmt::format("{}{}", said, more));
    if (!first_error) return parse_and_run(argc, argv, message);
    // Arguments that only the second attempt leaves over belong to a list, so they are not the mistake.
    throw ConfigError(app.remaining_size(true) > 0 ? *first_error : message);
  }
  os::configure_log(log_level_flag.chosen<os::LogLevel>(), [](std::string_view text) {
    return printable_lines(without_middle(without_credentials(text), 4000));
  });
  nemesis::chosen_firewall = firewall_flag.chosen<nemesis::FirewallChoice>();
  chosen_isolation = isolation_flag.chosen<Isolation>();
  for (const auto& [command, action] : actions) {
    if (command->parsed()) return action();
  }
  return static_cast<int>(ExitCode::usage);
}

}  // namespace
}  // namespace ordeal::harness

int main(int argc, char** argv) {
  return ordeal::harness::report_failure([&] { return ordeal::harness::parse_and_run(argc, argv); });
}
