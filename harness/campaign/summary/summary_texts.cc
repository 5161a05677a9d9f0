#include <fmt/format.h>
#include <fmt/ranges.h>

#include <boost/json.hpp>

#include <algorithm>
#include <cctype>
#include <map>
#include <set>

#include "harness/campaign/coverage/assertion_coverage.h"
#include "harness/campaign/coverage/coverage_report.h"
#include "harness/campaign/numbered_run.h"
#include "harness/campaign/summary/bug_words.h"
#include "harness/campaign/summary/outcome.h"
#include "harness/campaign/summary/search_depth.h"
#include "harness/campaign/summary/summary_reports.h"
#include "harness/record/results/stored_json.h"
#include "harness/report/junit.h"
#include "harness/text/escape.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"
#include "harness/verdict/sdk_finding.h"

namespace ordeal::harness {

BOOST_DESCRIBE_STRUCT(AvoidedFeature, (), (feature, build, runs, reason))
BOOST_DESCRIBE_STRUCT(CampaignCoveragePoint, (), (name, times, runs, under, why_never))
BOOST_DESCRIBE_STRUCT(PlanTally, (), (plan, build, failed, passed, inconclusive))
BOOST_DESCRIBE_STRUCT(TrendRow, (),
                      (night, build, runs, failed, silent, ok_per_second, longest_stall_s, first_verdict_s))

namespace {

namespace json = boost::json;

// Markdown has no effect within backquotes, except that the text may contain backquotes itself.
std::string code(const std::string& text) {
  std::string quoted = for_terminal(text);
  std::ranges::replace(quoted, '`', '\'');
  return "`" + quoted + "`";
}

// Returns the text as it is if it contains only letters, digits and `harmless` characters, and as code otherwise.
std::string plain_or_code(const std::string& text, std::string_view harmless) {
  const bool is_plain = std::ranges::all_of(text, [&](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || harmless.find(c) != std::string_view::npos;
  });
  return is_plain ? text : code(text);
}

// `quote` escapes the text of the problem.
std::string headline_with(const CampaignSummary& night, std::string (*quote)(const std::string&)) {
  constexpr std::size_t longest_problem = 500;
  const std::vector<Problem> problems = outcome_of(night).problems;
  std::string text;
  if (!problems.empty()) {
    const ProblemKind kind = problems.front().kind;
    const char* label = kind == ProblemKind::rejected          ? "NOT STARTED"
                        : kind <= ProblemKind::harness_failure ? "HARNESS FAILURE"
                                                               : "INCOMPLETE";
    text = fmt::format("{} ({})", label, quote(elided(for_terminal(problems.front().text), longest_problem)));
    if (problems.size() > 1) text += " and " + counted(problems.size() - 1, "other problem");
    if (night.campaign.started.empty()) return text;  // nothing is known about its runs
    text += "; ";
  }
  const auto fresh = static_cast<std::uint64_t>(night.new_failures());
  const std::size_t known = night.failures.size() - fresh;
  text += fresh == 0 ? "no new failure" : counted(fresh, "new failure");
  if (known > 0) text += fmt::format(", {} known", known);
  const auto runs =
      static_cast<std::uint64_t>(night.failed + night.passed + night.silent + std::ssize(night.harness_failures));
  text += night.failed > 0
              ? fmt::format("; {} of {} failed, {} passed", grouped(static_cast<std::uint64_t>(night.failed)),
                            counted(runs, "run"), grouped(static_cast<std::uint64_t>(night.passed)))
              : fmt::format("; {} passed", counted(static_cast<std::uint64_t>(night.passed), "run"));
  if (night.silent > 0) text += fmt::format(", {} inconclusive", night.silent);
  if (!night.harness_failures.empty()) text += ", " + counted(night.harness_failures.size(), "harness failure");
  if (const std::vector<std::string> classes = never_tried(night); fresh == 0 && !classes.empty())
    text += fmt::format("; {}", fmt::join(classes, ", "));
  if (fresh == 0 && !night.never_run.empty())
    text += fmt::format("; {} never ran", counted(night.never_run.size(), "test"));
  if (const std::vector<std::string> kinds = never_worked(night); !kinds.empty())
    text += "; never worked: " + quote(for_terminal(fmt::to_string(fmt::join(kinds, ", "))));
  std::size_t unsatisfied = 0;
  for (const CampaignCoveragePoint& point : night.situations) {
    if (point.runs > 0 || !point.name.starts_with(sdk_point_prefix) || ++unsatisfied > 3) continue;
    text += fmt::format("{}{}", unsatisfied == 1 ? "; never satisfied: " : ", ",
                        quote(elided(for_terminal(point.name.substr(sdk_point_prefix.size())), 80)));
  }
  if (unsatisfied > 3) text += fmt::format(" and {} more", unsatisfied - 3);
  if (!night.missing.empty())
    text += "; missing on this machine: " + quote(for_terminal(fmt::to_string(fmt::join(night.missing, ", "))));
  return text;
}

json::value json_of(const RunRow& run) {
  return {{"number", run.number},
          {"plan", valid_utf8(run.plan)},
          {"workload", run.workload},
          {"build", valid_utf8(run.build)},
          {"target", valid_utf8(run.target)},
          {"seed", run.seed},
          {"started", run.started},
          {"verdict", run.verdict},
          {"why", valid_utf8(run.why)},
          {"symptom", valid_utf8(run.symptom)},
          {"needs", valid_utf8(run.cause.needs)},
          {"guess", run.cause.guess},
          {"folder", run.kept == Kept::nothing ? "" : valid_utf8(run.folder)},
          {"repeatability", valid_utf8(run.cause.repeatability)},
          {"replays", run.replays.runs},
          {"replays_failed", run.replays.failed},
          {"shrunk", is_shrunk(run) ? valid_utf8(run.folder + "/" + run.shrunk) : ""},
          {"shrunk_to", valid_utf8(run.shrunk_to)}};
}

json::value json_of(const FailureGroup& bug, const CampaignRow& campaign) {
  const JsonWriter encode;
  std::set<std::string> fingerprints;
  std::set<std::uint64_t> numbers;
  json::array runs;
  for (const RunRow& run : bug.runs) {
    fingerprints.insert(run.fingerprint);
    if (numbers.insert(run.number).second) runs.push_back(json_of(run));
  }
  return {{"id", bug.id},
          {"title", valid_utf8(bug.title)},
          {"status", status_of(bug)},
          {"first_seen", bug.first_seen},
          {"fingerprints", encode(std::vector(fingerprints.begin(), fingerprints.end()))},
          {"evidence", encode(evidence_words(bug))},
          {"known_entry", valid_utf8(known_entry_text(bug))},
          {"brief", bug.runs.front().kept == Kept::nothing ? "" : valid_utf8(campaign.folder + "/" + brief_name(bug))},
          {"smallest_run", bug.smallest_run().number},
          {"runs", std::move(runs)}};
}

json::array json_of(const std::vector<CoverageRow>& rows, const char* counted) {
  json::array all;
  for (const CoverageRow& row : rows) {
    all.push_back({{"name", valid_utf8(row.what)}, {"times", row.times}, {counted, row.with_effect}});
  }
  return all;
}

json::object json_of(const std::vector<BehaviorCurve>& curves) {
  json::object all;
  for (const BehaviorCurve& curve : curves) {
    json::array seen;
    for (const FirstSeen& one : curve.behaviors)
      seen.push_back({{"text", valid_utf8(one.text)}, {"first_run", one.run}});
    all[curve.kind == BehaviorKind::log_template ? "log_templates" : "interruptions"] = {
        {"count", curve.behaviors.size()},
        {"recently_new", curve.recently_new()},
        {"trend", curve_trend(curve)},
        {"seen", std::move(seen)}};
  }
  return all;
}

json::array json_of(const std::vector<BuildCoverage>& builds) {
  json::array all;
  for (const BuildCoverage& build : builds) {
    all.push_back({{"build", valid_utf8(build.name)},
                   {"lines", build.totals.lines},
                   {"lines_reached", build.totals.lines_reached},
                   {"branches", build.totals.branches},
                   {"branches_taken", build.totals.branches_taken},
                   {"note", valid_utf8(coverage_note(build))}});
  }
  return all;
}

// The plans that failed on some build. A code block stays aligned in terminals, and in chats that have no tables.
std::string failed_plans_markdown(const CampaignSummary& night) {
  constexpr std::size_t most_rows = 12;
  std::vector<PlanTally> rows;
  PlanTally rest{.plan = "(all others)"};
  for (const PlanTally& row : night.plans) {
    const auto has_failed = [&](const PlanTally& other) { return other.plan == row.plan && other.failed > 0; };
    if (rows.size() < most_rows && std::ranges::any_of(night.plans, has_failed)) {
      rows.push_back(row);
    } else {
      rest.failed += row.failed;
      rest.passed += row.passed;
      rest.inconclusive += row.inconclusive;
    }
  }
  if (rows.empty() || night.plans.size() == 1) return "";
  if (rows.size() < night.plans.size()) rows.push_back(rest);
  std::string table = plan_table(rows).text();
  std::ranges::replace(table, '`', '\'');
  return "\n```\n" + table + "\n```\n";
}

// A test that never gets past a step may have met the bug for which it was written.
std::string inconclusive_tests_markdown(const CampaignSummary& night) {
  constexpr int most_tests = 10;
  std::string text;
  int count = 0;
  for (const PlanTally& row : night.plans) {
    const auto run = std::ranges::find_if(
        night.silent_runs, [&](const RunRow& one) { return one.plan == row.plan && one.build == row.build; });
    if (row.passed + row.failed > 0 || run == night.silent_runs.end() || ++count > most_tests) continue;
    text += fmt::format("\n- never conclusive: {}, in {}, such as run {}: {}\n", plain_or_code(row.plan, "-"),
                        counted(row.inconclusive, "run"), run_label(run->number), code(elided(run->why, 300)));
  }
  return count > most_tests ? text + fmt::format("\n- never conclusive: {} more\n", count - most_tests) : text;
}

std::string coverage_markdown(const CampaignSummary& night) {
  std::string text;
  for (const SweepPage& page : night.sweeps) text += fmt::format("- {}\n", plain_or_code(page.headline, " ,.:-"));
  for (const BehaviorCurve& curve : night.curves) text += fmt::format("- {}\n", curve_summary(curve));
  if (const std::string summary = assertion_summary(night); !summary.empty()) text += "- " + summary + "\n";
  for (const BuildCoverage& build : night.code_coverage) {
    const std::string note = coverage_note(build);
    text += fmt::format("- Code of build {}: {}.{}\n", code(build.name), totals_text(build.totals),
                        note.empty() ? "" : " " + plain_or_code(note, " ,.;-") + ".");
  }
  if (const std::string kinds = faults_without_effect(night);
      !kinds.empty() && defines_search(night.campaign.definition))
    text += fmt::format("- Faults that never took effect: {}.\n", plain_or_code(kinds, " ,()-"));
  if (const std::string advice = search_length_advice(night); !advice.empty()) text += "- " + advice + "\n";
  return text.empty() ? "" : "\nCoverage:\n" + text;
}

}  // namespace

std::string headline(const CampaignSummary& night) {
  return headline_with(night, [](const std::string& text) { return text; });
}

std::string tested_systems(const CampaignSummary& night) {
  std::set<std::string> targets;
  for (const TestedBuild& build : night.builds) targets.insert(build.target);
  return fmt::to_string(fmt::join(targets, ", "));
}

std::string page_title(const CampaignSummary& night) {
  return night.builds.empty() ? night.campaign.name : tested_systems(night) + ": " + night.campaign.name;
}

std::string to_markdown(const CampaignSummary& night, const std::string& folder) {
  std::string text = fmt::format("**{}**: {}\n", plain_or_code(night.campaign.name, "-"), headline_with(night, code));
  if (!night.builds.empty()) text += fmt::format("\nTested: {}\n", plain_or_code(tested_systems(night), " ,-"));
  for (const Problem& problem : outcome_of(night).problems) {
    text += fmt::format("\n- {}: {}\n", problem_name(problem.kind), code(problem.text));
  }
  text += failed_plans_markdown(night);
  for (const FailureGroup& group : night.failures) {
    const RunRow& best = group.runs.front();
    text += fmt::format("\n- {} {}, {}: {} (bug {})\n  - in {}, such as: {}\n", status_of(group),
                        code(best.failures.front().symptom), counted(group.run_count(), "run"),
                        plain_or_code(group.title, " ,:"), group.id, rate_words(group, night), code(best.why));
    for (const std::string& sentence : evidence_words(group))
      text += fmt::format("  - {}\n", plain_or_code(sentence, " ,.:()-"));
    if (const RunRow& smallest = group.smallest_run(); group.run_count() > 1)
      text += fmt::format("  - smallest run: {}, with {}\n", run_label(smallest.number),
                          plain_or_code(size_words(smallest), " ,:-"));
    if (!group.link.empty()) text += fmt::format("  - {}\n", plain_or_code(group.link, ":/.-#?="));
    if (!best.cause.needs.empty())
      text += fmt::format("  - run {} needs, by experiment: {}\n", run_label(best.number),
                          plain_or_code(best.cause.needs, " ,;:-()"));
    if (!best.cause.guess.empty()) text += fmt::format("  - guess: {}\n", plain_or_code(best.cause.guess, " ,.'"));
    std::vector<std::string> fingerprints;
    for (const FailureGroup& part : split_by_fingerprint(group))
      fingerprints.push_back(fmt::format("{} ({})", code(part.fingerprint), part.runs.size()));
    text += fmt::format("  - fingerprints: {}\n", fmt::join(fingerprints, ", "));
    if (!best.cause.repeatability.empty())
      text += fmt::format("  - {}\n", plain_or_code(best.cause.repeatability, " ,.:"));
    if (best.replays.runs > 0) text += fmt::format("  - failed replays: {}\n", to_string(best.replays));
    if (is_shrunk(best)) {
      text += fmt::format("  - shrunk to {}: {}\n", for_terminal(best.shrunk_to),
                          code(fmt::format("{}/{}/{}", folder, folder_name(best), best.shrunk)));
    }
    if (!group.bisect.empty()) text += fmt::format("  - find the commit: {}\n", code(group.bisect));
    if (best.kept != Kept::nothing) {
      text += fmt::format("  - {}\n", code(fmt::format("{}/{}/report.html", folder, folder_name(best))));
      text += fmt::format("  - brief: {}\n", code(folder + "/" + brief_name(group)));
    }
  }
  for (const std::string& sentence : broad_entry_words(night.failures)) text += fmt::format("\n- {}\n", code(sentence));
  for (const AvoidedFeature& one : night.avoided) {
    text += fmt::format("\n- avoided {} {} (build: {}), because {}\n", counted(one.runs, "run"),
                        plain_or_code(one.feature, " -:"), plain_or_code(one.build, " -"),
                        plain_or_code(one.reason, " -,/"));
  }
  if (night.new_failures() == 0 && !night.never_run.empty()) {
    const std::string names = elided(fmt::to_string(fmt::join(night.never_run, ", ")), 300);
    text += fmt::format("\n- never ran: {}\n", plain_or_code(names, " ,-"));
  }
  text += inconclusive_tests_markdown(night);
  for (const UnusedEntry& one : night.unused_known)
    text += fmt::format("\n- unused entry of the known failures: {}{}{}\n", code(one.entry.failure),
                        one.entry.log.empty() ? "" : " with the log text " + code(one.entry.log),
                        one.is_long_unused ? ", for 30 days" : "");
  text += coverage_markdown(night);
  if (!folder.empty()) text += fmt::format("\nFull report: {}\n", code(folder + "/campaign.html"));
  return night.next_command.empty() ? text : text + fmt::format("\nNext: {}\n", code(night.next_command));
}

std::string to_junit(const CampaignSummary& night) {
  std::vector<JunitCase> cases;
  for (const FailureGroup& group : night.failures) {
    const RunRow& best = group.runs.front();
    cases.push_back(
        {.name = fmt::format("{} (bug {})", group.name, group.id),
         .element = group.is_known ? "skipped" : "failure",
         .message = group.is_known ? "known: " + group.link : best.why,
         .text = fmt::format("{}; {}\n{} of build {}, plan {}, seed {}; {}", group.title, group.fingerprint,
                             counted(group.run_count(), "run"), best.build, best.plan, best.seed, best.folder)});
  }
  for (const Problem& problem : outcome_of(night).problems) {
    std::string name(problem_name(problem.kind));
    if (!problem.subject.empty()) name += ": " + problem.subject;
    cases.push_back({.name = name, .element = "error", .message = problem.text});
  }
  for (const std::string& entry : night.never_run)
    cases.push_back({.name = entry, .element = "skipped", .message = "the campaign ended before this test ran"});
  cases.push_back({.name = "runs", .text = headline(night), .time_s = night.load_s});
  return junit_suite(night.campaign.name, night.campaign.started, cases);
}

std::string to_json(const CampaignSummary& night) {
  const CampaignOutcome outcome = outcome_of(night);
  json::array problems, bugs, failures, silent, harness_failures;
  for (const Problem& problem : outcome.problems) {
    problems.push_back({{"kind", std::string(problem_name(problem.kind))}, {"text", valid_utf8(problem.text)}});
  }
  for (const RunRow& run : night.harness_failures) harness_failures.push_back(json_of(run));
  std::vector<FailureGroup> parts;
  for (const FailureGroup& group : night.failures) {
    bugs.push_back(json_of(group, night.campaign));
    std::ranges::move(split_by_fingerprint(group), std::back_inserter(parts));
  }
  for (const FailureGroup& group : parts) {
    json::array runs;
    for (const RunRow& run : group.runs) runs.push_back(json_of(run));
    failures.push_back({{"fingerprint", group.fingerprint},
                        {"group", group.name},
                        {"bug", group.id},
                        {"known", group.is_known},
                        {"link", valid_utf8(group.link)},
                        {"seen_before", group.seen_before},
                        {"bisect", valid_utf8(group.bisect)},
                        {"runs", std::move(runs)}});
  }
  for (const RunRow& run : night.silent_runs) silent.push_back(json_of(run));
  json::array sweeps;
  for (const SweepPage& page : night.sweeps)
    sweeps.push_back({{"headline", valid_utf8(page.headline)}, {"page", valid_utf8(page.file)}});
  json::array unused_known;
  for (const UnusedEntry& one : night.unused_known) unused_known.emplace_back(valid_utf8(one.entry.failure));
  const JsonWriter encode;
  const json::value all{{"campaign", valid_utf8(night.campaign.name)},
                        {"outcome", std::string(outcome_name(outcome.code))},
                        {"exit_code", static_cast<int>(outcome.code)},
                        {"headline", headline(night)},
                        {"never_worked", encode(never_worked(night))},
                        {"missing", encode(night.missing)},
                        {"never_run", encode(night.never_run)},
                        {"unused_known", std::move(unused_known)},
                        {"needs_more_time", needs_more_time(night)},
                        {"problems", std::move(problems)},
                        {"started", night.campaign.started},
                        {"seed", night.campaign.seed},
                        {"new_failures", night.new_failures()},
                        {"passed", night.passed},
                        {"failed", night.failed},
                        {"silent", night.silent},
                        {"load_s", night.load_s},
                        {"bugs", std::move(bugs)},
                        {"failures", std::move(failures)},
                        {"plans", encode(night.plans)},
                        {"sweeps", std::move(sweeps)},
                        {"avoided", encode(night.avoided)},
                        {"silent_runs", std::move(silent)},
                        {"harness_failures", std::move(harness_failures)},
                        {"workloads", encode(night.workloads)},
                        {"faults", json_of(night.faults, "with_effect")},
                        {"operations", json_of(night.operations, "ok")},
                        {"behaviors", json_of(night.curves)},
                        {"code_coverage", json_of(night.code_coverage)},
                        {"situations", encode(night.situations)},
                        {"situations_a_minute", night.situations_a_minute},
                        {"trend", encode(night.trend)}};
  return json::serialize(all) + "\n";
}

}  // namespace ordeal::harness
