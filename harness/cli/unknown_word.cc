#include "harness/cli/unknown_word.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <vector>

#include "harness/cli/fault_list.h"
#include "harness/spec/schema/suggestion.h"

namespace ordeal::harness {
namespace {

// Words of Jepsen's and Maelstrom's command lines that are called differently here.
struct Habit {
  std::string_view word;
  std::string_view cure;
  std::string_view command{};  // empty: any
};
constexpr std::string_view other_machines =
    "use --nodes 5 for a local cluster, or --set 'hosts=[user@a, user@b, user@c]' for remote hosts";
constexpr std::string_view ways_in = "ordeal uses your SSH configuration, so set the user and key in ~/.ssh/config";
constexpr std::string_view campaign_length = "use --budget for the length of a campaign, such as --budget 10m";
constexpr std::string_view plan_setting =
    "use this flag with `ordeal run`, or `set: [nodes=3, clients=6, rate=100]` for a plan in a campaign file";
constexpr Habit habits[] = {
    {"test",
     "use `ordeal run PLAN`, such as `ordeal run quickstart`, or `ordeal run --maelstrom FILE -w WORKLOAD` for a "
     "Maelstrom node"},
    {"test-all", "use `ordeal campaign general --target TARGET`"},
    {"analyze", "use `ordeal check RUN`, such as `ordeal check store/latest`"},
    {"--workload", "use --set workload.name=NAME (see `ordeal list workloads`)"},
    {"--nemesis", "use --set 'nemesis.faults=[kill, partition]' (see `ordeal list faults`)"},
    {"--nemesis-interval", "use --set nemesis.interval=10s"},
    {"--bin", "use --maelstrom FILE for a Maelstrom node, or --binary FILE for another build of the target"},
    {"--latency", "use --set 'nemesis.faults=[{packets: {kinds: [delay]}}]'"},
    {"--log-stderr", "omit it, because the run directory has the output of each node"},
    {"--node", other_machines},
    {"--nodes-file", other_machines},
    {"--username", ways_in},
    {"--password", ways_in},
    {"--ssh-private-key", ways_in},
    {"--no-ssh", "omit it, because nodes run on this machine unless the plan sets `hosts`"},
    {"--test-count", campaign_length, "campaign"},
    {"--time-limit", campaign_length, "campaign"},
    {"--nodes", plan_setting, "campaign"},
    {"--node-count", plan_setting, "campaign"},
    {"--concurrency", plan_setting, "campaign"},
    {"--rate", plan_setting, "campaign"},
};

std::vector<std::string> commands_of(const CLI::App& app) {
  std::vector<std::string> names;
  for (const CLI::App* command : app.get_subcommands([](const CLI::App* one) { return !one->get_group().empty(); })) {
    names.push_back(command->get_name());
  }
  return names;
}

std::vector<std::string> flags_of(const CLI::App& app) {
  std::vector<std::string> names;
  for (const CLI::Option* option : app.get_options()) {
    for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
  }
  return names;
}

bool is_among(const std::vector<std::string>& names, const std::string& name) {
  return std::ranges::find(names, name) != names.end();
}

// `-seed=7` means the flag --seed.
std::string flag_in(const std::string& word) {
  const std::string name = word.substr(word.find_first_not_of('-'));
  return "--" + name.substr(0, name.find('='));
}

std::string about_flag(const CLI::App& app, const std::string& flag, const std::string& called) {
  const std::vector<std::string> known = flags_of(app);
  for (const CLI::App* chosen : app.get_subcommands()) {
    if (is_among(flags_of(*chosen), flag)) return fmt::format("put it after `{}`", chosen->get_name());
  }
  if (is_among(known, flag)) return fmt::format("use {}", flag);
  const bool of_plan = std::ranges::any_of(plan_rows(), [&](const ListRow& row) { return "--" + row.name == flag; });
  if (of_plan && is_among(known, "--set")) return fmt::format("use --set {}=...", flag.substr(2));
  const std::string_view near = similar_word(flag, {known.begin(), known.end()});
  return !near.empty() ? fmt::format("did you mean {}?", near) : fmt::format("`{} --help` lists all flags", called);
}

std::string about(const CLI::App& app, const std::string& word, const std::string& called) {
  const bool is_flag = word.size() > 1 && word.starts_with('-') && word.find_first_not_of('-') != std::string::npos;
  const std::string name = is_flag ? flag_in(word) : word;
  const auto habit = std::ranges::find_if(habits, [&](const Habit& one) {
    return one.word == name && (one.command.empty() || one.command == app.get_name());
  });
  const std::vector<std::string> commands = commands_of(app);
  if (!is_flag && commands.empty())
    return fmt::format("{}: unexpected argument; run `{} --help` for usage", word, called);
  const std::string cure = habit != std::end(habits) ? std::string(habit->cure)
                           : is_flag                 ? about_flag(app, name, called)
                                                     : suggestion(word, {commands.begin(), commands.end()});
  return fmt::format("{}: {} has no such {}; {}", word, called, is_flag ? "flag" : "command", cure);
}

std::optional<std::string> unknown_word_after(const CLI::App& app, const std::string& called) {
  for (const CLI::App* chosen : app.get_subcommands()) {
    if (auto found = unknown_word_after(*chosen, called + " " + chosen->get_name())) return found;
  }
  for (const std::string& word : app.remaining()) {
    if (word != "--") return about(app, word, called);
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::string> unknown_word(const CLI::App& app) {
  return unknown_word_after(app, app.get_name());
}

}  // namespace ordeal::harness
