// `ordeal list`: everything that a plan, or another command, can name.

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <filesystem>
#include <map>
#include <memory>
#include <sstream>

#include "checker/pipeline/catalogue.h"
#include "harness/campaign/mutants/mutant_directory.h"
#include "harness/cli/fault_list.h"
#include "harness/cli/one_of.h"
#include "harness/cli/subcommands.h"
#include "harness/cli/supported_scenarios.h"
#include "harness/record/results/exit_code.h"
#include "harness/run/process/program.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/script/scenario.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {
namespace {

// The comment at the beginning of a plan, as one line: those of its sentences that end in its first line, or the first.
std::string purpose_of(const std::string& plan) {
  std::istringstream lines(plan);
  std::string comment;
  std::size_t first_line = 0;
  for (std::string line; std::getline(lines, line) && line.starts_with("# ");) {
    comment += line.substr(2) + " ";
    if (first_line == 0) first_line = comment.size();
  }
  comment.resize(std::min(comment.find("`ordeal "), comment.size()));
  std::size_t end = comment.rfind(". ", first_line);
  if (end == std::string::npos) end = comment.find(". ");
  return end == std::string::npos ? comment : comment.substr(0, end + 1);
}

// The files of the working directory hide shipped files of the same name, as in find_plan() and find_target().
std::map<std::string, std::filesystem::path> files_by_name(const char* subdirectory) {
  std::map<std::string, std::filesystem::path> files;
  for (const std::filesystem::path& root : {std::filesystem::path("configs"), config_directory()}) {
    for (const std::string& name : yaml_files(root / subdirectory))
      files.emplace(name, root / subdirectory / (name + ".yaml"));
  }
  return files;
}

std::vector<ListRow> shipped_plan_rows() {
  std::vector<ListRow> rows;
  for (const auto& [name, file] : files_by_name(""))
    rows.push_back({"", name, purpose_of(read_input_file(file, "plan"))});
  return rows;
}

std::vector<ListRow> target_rows() {
  std::vector<ListRow> rows;
  for (const auto& [name, file] : files_by_name("targets")) {
    rows.push_back({"", name, fmt::format("{} ({})", load_target(file, config_directory()).binary, file.string())});
  }
  return rows;
}

std::vector<ListRow> models() {
  std::vector<ListRow> rows;
  for (const checker::Judge& judge : checker::judges()) {
    rows.push_back({std::string(judge.promise), std::string(judge.name), std::string(judge.operations)});
  }
  return rows;
}

std::vector<ListRow> scenario_rows() {
  std::vector<ListRow> rows;
  const std::filesystem::path folder = config_directory() / "scenarios";
  for (const std::string& name : yaml_files(folder)) {
    const std::filesystem::path file = folder / (name + ".yaml");
    rows.push_back(
        {"", name, script::parse_scenario(read_input_file(file, "scenario"), file.string(), "").script.description});
  }
  return rows;
}

void print_rows(const std::vector<ListRow>& rows, bool json) {
  if (json) {
    boost::json::array list;
    for (const ListRow& row : rows) {
      boost::json::object object{{"name", row.name}, {"description", row.description}};
      if (!row.group.empty()) object["group"] = row.group;
      list.push_back(std::move(object));
    }
    fmt::print("{}\n", boost::json::serialize(list));
    return;
  }
  std::size_t width = 18;
  for (const ListRow& row : rows) width = std::max(width, row.name.size());
  std::string group;
  for (const ListRow& row : rows) {
    if (row.group != group) fmt::print("{}{}:\n", &row == &rows.front() ? "" : "\n", row.group);
    group = row.group;
    fmt::print("{}{:<{}} {}\n", group.empty() ? "" : "  ", row.name, width, row.description);
  }
}

// Prints a Markdown table; a group is named only once.
void print_markdown(const std::vector<ListRow>& rows) {
  const bool grouped = std::ranges::any_of(rows, [](const ListRow& row) { return !row.group.empty(); });
  fmt::print("{}", grouped ? "| Group | Name | Description |\n|---|---|---|\n" : "| Name | Description |\n|---|---|\n");
  std::string group;
  for (const ListRow& row : rows) {
    if (grouped) fmt::print("| {} ", row.group == group ? "" : row.group);
    group = row.group;
    fmt::print("| `{}` | {} |\n", row.name, row.description);
  }
}

// Sorted by tier, for people.
int list_mutants(bool json) {
  std::vector<Mutant> mutants = load_mutants(mutant_directory());
  std::ranges::stable_sort(mutants, {}, &Mutant::tier);
  boost::json::array list;
  for (const Mutant& mutant : mutants) {
    const std::string status = (mutant.tier == Tier::control ? "must pass " : "tested with ") + mutant.plan;
    if (json) {
      list.push_back({{"name", mutant.name},
                      {"tier", to_string(mutant.tier)},
                      {"kind", to_string(mutant.kind)},
                      {"mechanism", mutant.mechanism},
                      {"rule", mutant.rule},
                      {"real", mutant.real},
                      {"plan", mutant.plan},
                      {"status", status}});
      continue;
    }
    fmt::print("{:<24} {}, {}: {}\n", mutant.name, to_string(mutant.tier), to_string(mutant.kind), status);
    fmt::print("  {:<8} {}\n", "change", mutant.mechanism);
    if (mutant.rule != "none") fmt::print("  {:<8} {}\n", "violates", mutant.rule);
    if (mutant.real != "none") fmt::print("  {:<8} {}\n", "based on", mutant.real);
  }
  if (json) fmt::print("{}\n", boost::json::serialize(list));
  return static_cast<int>(ExitCode::valid);
}

}  // namespace

Action declare_list(CLI::App& app) {
  static const std::map<std::string, std::vector<ListRow> (*)()> lists{
      {"plan", plan_rows},    {"plans", shipped_plan_rows}, {"targets", target_rows}, {"workloads", workload_rows},
      {"faults", fault_rows}, {"scenarios", scenario_rows}, {"models", models}};
  auto what = std::make_shared<std::string>();
  auto json = std::make_shared<bool>(false);
  auto markdown = std::make_shared<bool>(false);
  auto on = std::make_shared<std::vector<std::string>>();
  app.add_option("WHAT", *what,
                 "One of: plans (shipped plans), plan (keys of a plan file), targets, workloads, faults, scenarios, "
                 "models (for `ordeal check`), mutants")
      ->required()
      ->check(one_of({"plans", "plan", "targets", "workloads", "faults", "scenarios", "models", "mutants"}));
  app.add_flag("--json", *json, "Print a JSON array instead of text");
  app.add_flag("--markdown", *markdown, "Print a Markdown table instead of text (not supported for mutants)")
      ->excludes("--json");
  app.add_option("--target", *on,
                 "With `scenarios`: show which scenarios these targets support, and what the other scenarios need")
      ->delimiter(',')
      ->type_name("NAME,...");
  app.footer(
      "Example: ordeal list faults\n"
      "         ordeal list scenarios --target etcd");
  return [what, json, markdown, on] {
    if (*what == "mutants") return list_mutants(*json);
    if (!on->empty() && *what != "scenarios")
      throw ConfigError("--target applies only to `ordeal list scenarios`; remove the flag");
    if (!on->empty() && *markdown) {
      fmt::print("{}", table_of_supported_scenarios(*on));
      return static_cast<int>(ExitCode::valid);
    }
    std::vector<ListRow> rows;
    for (const std::string& target : *on) {
      // Scripts select on the released JSON value.
      const std::vector<ListRow> of_one = supported_scenarios(target, *json ? "plays" : "supported");
      rows.insert(rows.end(), of_one.begin(), of_one.end());
    }
    if (on->empty()) rows = lists.at(*what)();
    if (*markdown) {
      print_markdown(rows);
    } else {
      print_rows(rows, *json);
    }
    return static_cast<int>(ExitCode::valid);
  };
}

}  // namespace ordeal::harness
