#include "harness/campaign/summary/campaign_report.h"

#include <fmt/format.h>

#include <cmath>
#include <cstdio>
#include <optional>
#include <sstream>
#include <system_error>

#include "harness/campaign/shards/death_watch.h"
#include "harness/campaign/summary/bug_files.h"
#include "harness/campaign/summary/dead_links.h"
#include "harness/campaign/summary/outcome.h"
#include "harness/campaign/summary/search_depth.h"
#include "harness/campaign/summary/summary_reports.h"
#include "harness/record/directory/run_directory.h"
#include "harness/run/process/outlive_readers.h"
#include "harness/spec/schema/config_error.h"
#include "harness/study/next_step.h"
#include "harness/study/target/ci_files.h"
#include "harness/text/terminal_text.h"
#include "os/log.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

void notify(const std::string& command, const std::string& text) {
  if (command.empty()) return;
  try {
    const os::Descriptor input = os::memory_file(text);
    os::Process shell({.arguments = {"/bin/sh", "-c", command},
                       .input = input.get(),
                       .output = STDOUT_FILENO,
                       .errors = STDERR_FILENO,
                       .own_session = false});
    if (shell.wait() == 0) return;
  } catch (const std::system_error&) {  // must not change the campaign's outcome
  }
  os::log_warning("the --notify command failed: {}", for_terminal(command));
}

// A campaign of which only the problem is known. It is named as on the command line, and has no directory.
CampaignSummary night_without_runs(const Publication& to, ProblemKind kind, const std::string& text) {
  return {.campaign = {.name = to.name}, .recorded_problems = {{.kind = kind, .text = text}}};
}

CampaignSummary night_or_error(const Publication& to, const std::function<CampaignSummary()>& work) {
  try {
    return work();
  } catch (const ConfigError& error) {
    return night_without_runs(to, ProblemKind::rejected, error.what());
  } catch (const std::exception& error) {
    return night_without_runs(to, ProblemKind::aborted, error.what());
  }
}

// Returns the first error; empty: all files were written. A file that cannot be written is removed, so that no report
// with another outcome remains.
std::string write_campaign_files(const CampaignSummary& night, const fs::path& folder) {
  const std::pair<const char*, std::string> files[] = {{"campaign.html", without_dead_links(to_html(night), folder)},
                                                       {"campaign.md", to_markdown(night, as_typed(folder))},
                                                       {"campaign.json", to_json(night)},
                                                       {"junit.xml", to_junit(night)}};
  std::string first_error;
  for (const auto& [name, content] : files) {
    try {
      write_file(folder / name, content);
    } catch (const std::system_error& error) {
      if (first_error.empty()) first_error = error.what();
      std::error_code ignored;
      fs::remove(folder / name, ignored);
    }
  }
  return first_error;
}

void print_errors(const CampaignOutcome& outcome) {
  for (const Problem& problem : outcome.problems) {
    if (problem.kind > ProblemKind::aborted) continue;
    std::istringstream lines(problem.text);
    std::string text;
    for (std::string line; std::getline(lines, line);) text += (text.empty() ? "" : "\n") + for_terminal(line);
    os::log_error("{}", text);
  }
}

}  // namespace

void print_progress(const std::string& line) {
  std::fputs((for_terminal(line) + "\n").c_str(), stderr);
}

std::string command_after(const CampaignSummary& night, const fs::path& store, std::vector<std::string> arguments) {
  for (const FailureGroup& group : night.failures) {
    const RunRow& run = group.runs.front();
    if (group.is_known || run.kept != Kept::all) continue;
    const RunDirectory directory(store / run.folder);
    return ordeal_command(run.is_further_failure ? CommandArguments{"report", as_typed(directory.path())}
                                                 : step_after(directory));
  }
  if (!night.harness_failures.empty()) return ordeal_command({"doctor"});
  if (std::ranges::count(outcome_of(night).problems, ProblemKind::too_short, &Problem::kind) > 0 &&
      !arguments.empty()) {
    const double minutes = std::max(10.0, std::ceil(4 * night.campaign.spent_s / 60));
    const std::string advised = advised_budget(night);
    arguments.insert(arguments.end(), {"--budget", advised.empty() ? fmt::format("{}m", minutes) : advised});
    return ordeal_command(arguments);
  }
  constexpr double longest_manual_s = 3600;
  std::error_code ignored;
  if (outcome_of(night).code == ExitCode::valid && night.campaign.spent_s < longest_manual_s && !has_ci_files("."))
    return ordeal_command({"init", "--ci", fs::exists(".gitlab-ci.yml", ignored) ? "gitlab" : "github"});
  return ordeal_command({"serve", "--store", as_typed(store)});
}

int run_and_report(const Publication& to, const std::function<CampaignSummary()>& work) {
  outlive_readers();
  std::optional<DeathWatch> watch;
  CampaignSummary night = night_or_error(to, [&] {
    if (to.notify.empty()) return work();
    watch.emplace([&] {
      const std::string text =
          fmt::format("ordeal was killed or crashed before it could report; finished runs are in {}", to.store);
      notify(to.notify, to_markdown(night_without_runs(to, ProblemKind::aborted, text), ""));
    });
    return work();
  });
  std::string shown_folder;
  if (!night.campaign.folder.empty()) {
    const fs::path folder = fs::absolute(to.store) / night.campaign.folder;
    shown_folder = as_typed(folder);
    write_bug_files(night, fs::absolute(to.store));
    night.next_command = command_after(night, to.store, to.arguments);
    if (const std::string error = write_campaign_files(night, folder); !error.empty()) {
      night.recorded_problems.push_back({.kind = ProblemKind::aborted, .subject = "reports", .text = error});
      write_campaign_files(night, folder);
    }
  }
  const CampaignOutcome outcome = outcome_of(night);
  const std::string summary = to_markdown(night, shown_folder);
  if (to.json || !shown_folder.empty()) std::fputs((to.json ? to_json(night) : summary).c_str(), stdout);
  std::fflush(stdout);
  print_errors(outcome);
  watch.reset();
  notify(to.notify, summary);
  return static_cast<int>(outcome.code);
}

}  // namespace ordeal::harness
