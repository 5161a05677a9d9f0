// `ordeal report RUN`: prints the summary again, and writes a new report.html and a brief, from results.json and the
// history. With --bundle, it packs the run for a bug report instead.

#include <fmt/format.h>

#include <fmt/ranges.h>
#include <CLI/CLI.hpp>
#include <chrono>
#include <memory>
#include <optional>

#include "harness/campaign/index/indexed_run.h"
#include "harness/cli/given_path.h"
#include "harness/cli/subcommands.h"
#include "harness/cli/version_text.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/events/history_digest.h"
#include "harness/record/history/history_source.h"
#include "harness/record/results/exit_code.h"
#include "harness/record/results/results_json.h"
#include "harness/report/terminal/summary.h"
#include "harness/report/write_reports.h"
#include "harness/run/process/interruption.h"
#include "harness/run/process/program.h"
#include "harness/spec/schema/config_error.h"
#include "harness/spec/schema/units.h"
#include "harness/study/bundle/brief_text.h"
#include "harness/study/bundle/read_issue.h"
#include "harness/study/bundle/write_bundle.h"
#include "harness/study/next_step.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"
#include "harness/verdict/check_run.h"
#include "harness/verdict/diagnosis/find_suspects.h"
#include "os/log.h"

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

bool write_brief(const Results& results, const RunDirectory& folder) try {
  if (results.failures.empty()) return false;
  write_file(folder.path() / brief_file, brief_text(read_issue(folder), {.run = as_typed(folder.path())}));
  return true;
} catch (const ConfigError& error) {  // the report needs fewer files than the steps do
  os::log_warning("cannot write the brief: {}", error.what());
  return false;
}

int report_run(const std::string& path, bool json, const std::string& at) {
  const auto moment = moment_named(at);
  must_exist(path);
  const RunDirectory folder{std::filesystem::path(path)};
  if (!std::filesystem::exists(folder.results())) {
    throw ConfigError(fmt::format("{}: results.json is missing; run `ordeal check {}` to create it", path, path));
  }
  const std::string text = read_file(folder.results());
  Results results = results_from_json(text, folder.results().string());
  HistoryDigest history;
  if (std::filesystem::exists(folder.history())) {
    for_each_event(folder, [&](const checker::Event& event) { history.observe(event); });
    if (!results.failures.empty()) compare_with_passed_runs(results, history, folder, load_plan(folder.plan(), {}));
    write_reports(results, history, folder, moment);
  }
  const bool has_brief = write_brief(results, folder);
  if (json) {
    fmt::print("{}\n", text);
  } else {
    fmt::print("{}", to_summary(results, folder.report().string(), colour_on_standard_output(),
                                headlines_of(results, history)));
    if (has_brief) fmt::print("{:<13}{}\n", "brief", for_terminal((folder.path() / brief_file).string()));
    print_next(step_after(folder));
  }
  return static_cast<int>(exit_code_of(results.verdict));
}

struct BundleFlags {
  bool wanted = false;
  std::string to = "bug-" + time_stamp() + ".tar.gz";
  std::vector<std::string> include;
  std::string version;
};

int bundle_run(const std::string& path, const BundleFlags& flags) {
  namespace fs = std::filesystem;
  must_exist(path);
  BundleOptions options{.archive = flags.to,
                        .shipped = config_directory().lexically_normal(),
                        .harness_version = version_text(),
                        .tested_version = flags.version};
  if (!flags.to.ends_with(".tar.gz") || options.archive.filename().string().starts_with('.'))
    throw ConfigError(fmt::format("--to {}: expected a file name such as stale-read.tar.gz", flags.to));
  for (const std::string& extra : flags.include) {
    must_exist(extra);
    options.extra.push_back(fs::absolute(extra).lexically_normal());
  }
  remember_interruptions();
  const IndexedRun indexed = indexed_run(RunDirectory(path));
  options.campaign_replays = indexed.replays;
  if (indexed.git) options.commit = indexed.git->commit;
  const WrittenBundle bundle = write_bundle(RunDirectory(path), options);
  fmt::print("{}", bundle.issue);
  std::fflush(stdout);
  const auto print = [](const char* label, const std::string& text) {
    fmt::print(stderr, "{:<13}{}\n", label, for_terminal(text));
  };
  std::map<fs::path, std::vector<fs::path>> by_directory;
  for (const fs::path& file : bundle.target_files) by_directory[file.parent_path()].push_back(file);
  for (const auto& [directory, files] : by_directory) {
    std::string names;
    for (const fs::path& file : files) names += " " + file.filename().string();
    print("includes", as_typed(directory) + ":" + names);
  }
  print("review", fmt::format("ordeal recognizes secrets only by name, so check these files and variables: {}",
                              fmt::join(bundle.to_review, ", ")));
  for (const std::string& note : bundle.notes) print("note", note);
  for (const std::string& hint : bundle.hints) print("hint", hint);
  print("bundle",
        fmt::format("{} ({}); review it before you publish it", flags.to, bytes_text(fs::file_size(flags.to))));
  CommandArguments replay{"replay", flags.to};
  if (!bundle.binary.empty()) replay.insert(replay.end(), {"--binary", as_typed(bundle.binary)});
  print("next", ordeal_command(replay));
  return static_cast<int>(ExitCode::valid);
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
  auto bundle = std::make_shared<BundleFlags>();
  CLI::Option* wanted =
      app.add_flag("--bundle", bundle->wanted,
                   "Print an issue text in Markdown, and write an archive that `ordeal replay` runs on another machine")
          ->excludes("--json", "--at");
  app.add_option("--to", bundle->to, "Write the bundle to this file (default: bug-TIME.tar.gz)")
      ->type_name("FILE")
      ->needs(wanted);
  app.add_option("--include", bundle->include,
                 "Add a file or directory that the target needs to the bundle (repeatable)")
      ->type_name("PATH")
      ->allow_extra_args(false)
      ->needs(wanted);
  app.add_option(
         "--tested-version", bundle->version,
         "Version or commit of the tested system, for the issue text (default: from the target's version probe)")
      ->type_name("TEXT")
      ->needs(wanted);
  app.footer(
      "Example: ordeal report store/latest\n\n"
      "Exit codes:\n"
      "  0    The run is valid, or a bundle was written\n"
      "  1    The run is invalid or unavailable\n"
      "  2    The run is unknown or not-exercised\n"
      "  254  Usage error\n"
      "  255  Harness failure");
  return
      [path, json, at, bundle] { return bundle->wanted ? bundle_run(*path, *bundle) : report_run(*path, *json, *at); };
}

}  // namespace ordeal::harness
