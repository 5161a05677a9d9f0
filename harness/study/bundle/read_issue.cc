#include "harness/study/bundle/read_issue.h"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <fstream>
#include <set>
#include <sstream>

#include "harness/cluster/nodes/start_log.h"
#include "harness/record/directory/exchanges_file.h"
#include "harness/record/directory/recorded_run.h"
#include "harness/record/directory/test_files.h"
#include "harness/record/events/history_digest.h"
#include "harness/record/events/run_events.h"
#include "harness/record/history/history_source.h"
#include "harness/report/text/evidence_text.h"
#include "harness/spec/generate/from_plan.h"
#include "harness/study/bundle/plain_steps.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

using std::chrono::nanoseconds;

// By this time, the failure had occurred.
nanoseconds failure_deadline(const Results& results) {
  const checker::Finding& finding = *decisive_finding(results);
  if (finding.witness) return finding.witness->completion.time;
  if (results.seen_online && results.seen_online->check == finding.check) return results.seen_online->time;
  const std::vector<NodeExit> crashes = unexpected_exits(results);
  if (finding.check == "exits" && !crashes.empty()) return crashes.front().time;
  for (const NodeExit& crash : crashes) {
    if (finding.check == "log-alarms" && finding.summary.starts_with(crash.node + " ")) return crash.time;
  }
  return finding.check == "steps" ? results.load_ended : results.ended;
}

void add_plain_step(const script::Step& step, const std::string& outcome, std::vector<std::string>& steps) {
  if (const std::string text = plain_step(step); !text.empty()) steps.push_back(text + outcome);
}

std::string plain_outcome(const script::Step& step, const ExecutedStep& played) {
  const bool is_informative = played.result != StepResult::passed || script::awaited<script::Leader>(step) != nullptr ||
                              std::holds_alternative<script::Invoke>(step.action) ||
                              std::holds_alternative<script::Receive>(step.action) ||
                              std::holds_alternative<script::ChangeMember>(step.action);
  if (!is_informative || played.detail.empty()) return "";
  std::string detail = played.detail;
  re2::RE2::Replace(&detail, R"(^info\b)", "outcome unknown");
  re2::RE2::Replace(&detail, "^ok, ", "returned ");
  return fmt::format(" → {}{}", played.result == StepResult::skipped ? "skipped: " : "", detail);
}

// Includes the step during which the failure occurred.
void add_played_steps(const script::Script& script, const RunDirectory& folder, nanoseconds until,
                      std::vector<std::string>& steps) {
  auto next = script.steps.begin();
  bool is_over = false;
  for_each_event(folder.history(), [&](const checker::Event& event) {
    const std::optional<ExecutedStep> played = step_of(event);
    if (!played || is_over) return;
    const auto step = std::ranges::find(next, script.steps.end(), played->line, &script::Step::line);
    if (step == script.steps.end()) return;
    add_plain_step(*step, plain_outcome(*step, *played), steps);
    next = step + 1;
    is_over = event.time >= until || played->verdict >= checker::Verdict::unavailable;
  });
  if (!is_over && next != script.steps.end())
    add_plain_step(*next, " → the test ended before this step completed", steps);
}

script::Script injected_faults(const RecordedRun& run, const RunDirectory& folder, nanoseconds until) {
  FaultSpans faults;
  for_each_event(folder.history(), [&](const checker::Event& event) { faults.observe(event); });
  nemesis::Schedule schedule = schedule_in(run.test.script);
  std::erase_if(schedule, [&](const nemesis::ScheduledFault& fault) {
    const auto span = std::ranges::find(faults.spans(), static_cast<std::int64_t>(fault.id), &FaultSpan::id);
    return span == faults.spans().end() || span->began > until;
  });
  Plan plan = run.test.settings();
  plan.duration = std::min(until, run.results->load_ended) - run.results->load_began;
  return from_plan(plan, schedule);
}

std::vector<std::string> issue_steps(const RecordedRun& run, const RunDirectory& folder) {
  const bool from_history = run.shrunk.empty() && std::filesystem::exists(folder.history());
  const nanoseconds until = failure_deadline(*run.results);
  const bool has_recorded_steps = from_history && run.test.policy.checks_steps;
  // The history refers to the lines of the original listing.
  script::Script script = has_recorded_steps ? read_test(folder).script
                          : from_history     ? injected_faults(run, folder, until)
                                             : run.test.script;
  if (from_history && until < run.results->load_began) {
    script.has_load = false;
    return {plain_setup(script) + " The failure occurred during the setup, before any fault or test request."};
  }
  const bool has_commands = !sends_requests(run.test.target.target);
  script.has_load &= !has_commands;
  std::vector<std::string> steps{plain_setup(script)};
  if (has_commands)
    steps.emplace_back("Start the test commands of target.yaml. Their verifier runs after the last step.");
  if (has_recorded_steps) {
    add_played_steps(script, folder, until, steps);
  } else {
    for (const script::Step& step : script.steps) {
      if (const auto* end = script::awaited<script::Elapsed>(step); end != nullptr && run.test.policy.is_schedule) {
        steps.push_back(fmt::format("Stop the clients {} after they started.", duration_text(end->duration)));
      } else {
        add_plain_step(step, "", steps);
      }
    }
  }
  if (!from_history || until > run.results->load_ended)
    steps.emplace_back("End all faults, restart any node that is down, and read from every node.");
  return steps;
}

// The log around the alarm, or else the last lines of the first node that crashed.
IssueExcerpt crash_excerpt(const Results& results, const RunDirectory& folder) {
  const checker::Finding& finding = *decisive_finding(results);
  std::string file;
  int alarm = 0;
  if (!finding.details.empty() &&
      re2::RE2::PartialMatch(finding.details.front(), R"(^(nodes/\w+/\w+\.log):(\d+):)", &file, &alarm)) {
    IssueExcerpt excerpt{fmt::format("{} around line {}", file, alarm), {}};
    std::ifstream log(folder.path() / file);
    std::string line;
    for (int number = 1; number - 25 <= alarm && std::getline(log, line); ++number) {
      if (number >= alarm - 12 && !line.empty()) excerpt.lines.push_back(line);
    }
    return excerpt;
  }
  const std::vector<NodeExit> crashes = unexpected_exits(results);
  if (crashes.empty() || finding.check == "exits") return {};  // that finding quotes the lines itself
  return {fmt::format("{} exited with {} after this output", crashes[0].node, crashes[0].status),
          crashes[0].last_lines};
}

// For a run directory without starts.jsonl.
IssueExcerpt first_command_line(const RunDirectory& folder) {
  std::ifstream log(folder.path() / "nodes/n1/stderr.log");
  std::string line, command;
  std::getline(log, line);
  if (!re2::RE2::PartialMatch(line, "^--- ordeal: starting [^:]*: (.*)", &command)) return {};
  return {"Command line of n1", {command}};
}

IssueExcerpt excerpt_of_text(const std::string& caption, const std::string& text) {
  IssueExcerpt excerpt{caption, {}};
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) excerpt.lines.push_back(line);
  return excerpt;
}

std::vector<IssueExcerpt> evidence_excerpts(const Results& results, const RunDirectory& folder) {
  constexpr std::size_t max_operations = 6;
  const checker::Finding& finding = *decisive_finding(results);
  std::vector<OperationExchanges> operations = load_exchanges(folder.path());
  const auto is_reported = [&](std::uint64_t event) -> bool {
    if (finding.witness) return std::ranges::count(finding.witness->operations, event, &checker::Event::index) > 0;
    return re2::RE2::PartialMatch(finding.summary, re2::RE2(fmt::format(R"(\bevents? {}\b)", event)));
  };
  std::erase_if(operations,
                [&](const OperationExchanges& one) { return std::ranges::none_of(one.events, is_reported); });
  std::vector<IssueExcerpt> excerpts{crash_excerpt(results, folder)};
  for (const OperationTranscript& transcript : transcripts_of(operations, results, max_operations))
    excerpts.push_back(excerpt_of_text("Requests and responses of " + transcript.title, transcript.text));
  return excerpts;
}

// Each node's first start in each version. Nodes have similar files, so only those of the first are quoted.
std::vector<IssueExcerpt> configuration_excerpts(const RunDirectory& folder) {
  constexpr std::size_t max_starts = 10;
  const std::vector<NodeStart> starts = load_starts(folder.path());
  if (starts.empty()) return {first_command_line(folder)};
  std::vector<IssueExcerpt> excerpts;
  std::set<std::pair<std::string, bool>> shown;
  for (const NodeStart& start : starts) {
    if (shown.size() < max_starts && shown.emplace(start.node, start.upgraded).second)
      excerpts.push_back(excerpt_of_text("Command line of " + start_title(start), start_text(start)));
  }
  for (const auto& [path, text] : starts.front().files) excerpts.push_back(excerpt_of_text(path, text));
  return excerpts;
}

}  // namespace

Issue read_issue(const RunDirectory& folder) {
  const RecordedRun run = read_reproducer(folder);
  const Results& results = run.results.value();
  HistoryDigest digest;
  if (std::filesystem::exists(folder.history()))
    for_each_event(folder.history(), [&](const checker::Event& event) { digest.observe(event); });
  return {.results = results,
          .steps = issue_steps(run, folder),
          .shrunk = run.shrunk,
          .evidence = evidence_excerpts(results, folder),
          .configuration = configuration_excerpts(folder),
          .rates = repeat_rates(folder),
          .headlines = headlines_of(results, digest)};
}

}  // namespace ordeal::harness
