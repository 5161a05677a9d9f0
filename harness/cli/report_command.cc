// `ordeal report RUN`: prints the summary again, and writes a new report.html, from results.json and the history.

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <chrono>
#include <memory>
#include <optional>

#include "harness/cli/given_path.h"
#include "harness/cli/subcommands.h"
#include "harness/config/config_error.h"
#include "harness/config/units.h"
#include "harness/report/model/exit_code.h"
#include "harness/report/model/history_digest.h"
#include "harness/report/model/results_json.h"
#include "harness/report/terminal/summary.h"
#include "harness/run/directory/run_folder.h"
#include "harness/run/verdict/history_source.h"
#include "harness/run/verdict/judge.h"

namespace ordeal::harness {
namespace {

std::optional<std::chrono::nanoseconds> moment_named(const std::string& at) {
  if (at.empty()) return std::nullopt;
  const auto moment = parse_duration(at);
  if (!moment)
    throw ConfigError(
        fmt::format("--at {}: invalid time; expected the time since the start of the run, such as 4.2s", at));
  return moment;
}

int report_run(const std::string& path, bool json, const std::string& at) {
  const auto moment = moment_named(at);
  must_exist(path);
  const RunFolder folder{std::filesystem::path(path)};
  if (!std::filesystem::exists(folder.results())) {
    throw ConfigError(fmt::format("{}: results.json is missing; run `ordeal check {}` to create it", path, path));
  }
  const std::string text = read_file(folder.results());
  const Results results = results_from_json(text, folder.results().string());
  HistoryDigest history;
  if (std::filesystem::exists(folder.history())) {
    for_each_event(folder.history(), [&](const checker::Event& event) { history.observe(event); });
    write_reports(results, history, folder, moment);
  }
  if (json) {
    fmt::print("{}\n", text);
  } else {
    fmt::print("{}", to_summary(results, folder.report().string(), colour_on_standard_output(),
                                headlines_of(results, history)));
  }
  return static_cast<int>(exit_code_of(results.verdict));
}

}  // namespace

Action declare_report(CLI::App& app) {
  auto path = std::make_shared<std::string>();
  auto json = std::make_shared<bool>(false);
  auto at = std::make_shared<std::string>();
  app.add_option("RUN", *path, "Run directory")->required();
  app.add_flag("--json", *json, "Print results.json instead of the summary");
  app.add_option("--at", *at,
                 "Show the operations around this time in report.html, such as 4.2s (default: around the failure)")
      ->type_name("TIME");
  app.footer(
      "Example: ordeal report store/latest\n\n"
      "Exit codes:\n"
      "  0    The run is valid\n"
      "  1    The run is invalid or unavailable\n"
      "  2    The run is unknown or not-exercised\n"
      "  254  Usage error\n"
      "  255  Harness failure");
  return [path, json, at] { return report_run(*path, *json, *at); };
}

}  // namespace ordeal::harness
