#include "harness/campaign/sweep/sweep_report.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "harness/report/table.h"
#include "harness/spec/schema/shell_word.h"
#include "harness/text/quantities.h"
#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

std::string attempt_words(const SweepReport& report, const SweepAttempt& attempt) {
  if (attempt.disturbances.empty()) return "an attempt of an earlier sweep";
  std::string text = report.activities[attempt.script].name;
  for (const generate::Disturbance& disturbance : attempt.disturbances) text += "; " + to_string(disturbance);
  return text;
}

std::string frequency_words(const SweepReport::Failure& failure) {
  const std::string text = "seen in " + counted(failure.runs, "run");
  if (!failure.in_real_time) return text;
  return fmt::format("{}, and in {} of {} in real time", text, failure.in_real_time->failed,
                     failure.in_real_time->runs);
}

ReportTable activity_table(const SweepReport& report) {
  ReportTable table{.columns = {{"activity"}}};
  const char *due = report.images ? "confirmations" : "attempts", *done = report.images ? "run" : "tried";
  for (const char* name : {"points", "folded", due, done, "failed", "inconclusive"})
    table.columns.push_back({name, "number"});
  for (const auto& [name, points, folded, all, by_kind] : report.activities) {
    table.add({for_terminal(name), grouped(points), grouped(folded), grouped(all.total), grouped(all.tried),
               grouped(all.failed), grouped(all.inconclusive)},
              all.failed > 0 ? "bad" : "");
  }
  return table;
}

ReportTable disturbance_table(const SweepReport& report) {
  std::set<generate::Disturbance::Kind> kinds;
  for (const SweepReport::Activity& activity : report.activities) {
    for (const auto& [kind, counts] : activity.by_kind) kinds.insert(kind);
  }
  ReportTable table{.columns = {{"activity"}}};
  for (const auto kind : kinds) table.columns.push_back({std::string(name_of(kind))});
  for (SweepReport::Activity activity : report.activities) {
    std::vector<ReportTable::Cell> cells{activity.name};
    for (const auto kind : kinds) {
      const SweepReport::Counts& counts = activity.by_kind[kind];
      cells.emplace_back(render("sweep.html#cell", {{"tried", counts.tried},
                                                    {"total", counts.total},
                                                    {"failed", counts.failed > 0 ? Markup(counts.failed) : Markup()}}));
    }
    table.add(cells);
  }
  return table;
}

std::string images_headline(const SweepReport& report) {
  const SweepReport::Images& images = *report.images;
  if (images.scripts == 0) return "No crash image was tried, because no scenario has run to its end yet.";
  std::uint64_t candidates = 0, confirmed = 0;
  for (const auto& [name, symptom] : images.symptoms) {
    candidates += symptom.candidates;
    confirmed += symptom.is_confirmed ? 1 : 0;
  }
  return fmt::format(
      "{} of {} were tried with {}, in {} of {}. {} repeated one of them. {}", grouped(images.tried_points),
      counted(images.new_points, "crash point"), counted(images.started, "image"), images.scripts,
      counted(report.activities.size(), "scenario"),
      counted(images.points - images.new_points, "further file operation"),
      candidates == 0
          ? "No image showed a symptom."
          : fmt::format("{} showed {}: {} confirmed by a run, {} not.", counted(candidates, "image"),
                        counted(images.symptoms.size(), "symptom"), confirmed, images.symptoms.size() - confirmed));
}

// What the sweep does not know, as sentences.
std::vector<std::string> open_questions(const SweepReport& report, std::size_t max_gaps) {
  std::vector<std::string> all;
  for (const std::string& gap : report.gaps) {
    if (all.size() < max_gaps) all.push_back("not swept: " + gap);
  }
  if (report.gaps.size() > max_gaps) all.push_back(fmt::format("not swept: {} more", report.gaps.size() - max_gaps));
  if (!report.harness_failure.empty()) all.push_back("harness failure: " + report.harness_failure);
  if (!report.images) return all;
  for (const std::string& symptom : report.images->control_symptoms)
    all.push_back("images are of no use on a node that, started alone after a clean stop, " + symptom);
  if (report.images->tried_points < report.images->new_points && report.images->control_symptoms.empty())
    all.emplace_back("a crash point is not tried if its node was removed later, or if time or memory ran out");
  for (const auto& [name, symptom] : report.images->symptoms) {
    if (symptom.is_confirmed) continue;
    all.push_back(fmt::format(
        "not confirmed: alone on {}, a node {}; {}", counted(symptom.candidates, "image"), name,
        symptom.outcomes.empty() ? "no run has tried it" : fmt::to_string(fmt::join(symptom.outcomes, "; "))));
  }
  return all;
}

}  // namespace

void SweepReport::Images::add(const ImageResults& results) {
  ++scripts;
  points += results.points;
  new_points += results.new_points;
  tried_points += results.tried_points;
  started += results.started;
  for (const ImageCandidate& candidate : results.candidates) ++symptoms[candidate.symptom].candidates;
  control_symptoms.insert(results.control_symptoms.begin(), results.control_symptoms.end());
}

void SweepReport::count(const SweepAttempt& attempt, const SweepResult* result) {
  const bool has_failed = result != nullptr && result->is(RunStatus::failed),
             has_passed = result != nullptr && result->is(RunStatus::passed);
  if (has_failed) {
    Failure& failure = failures.try_emplace(result->failure_key(), Failure{attempt, *result}).first->second;
    if (failure.result.run.empty()) failure = {attempt, *result, failure.runs};
    ++failure.runs;
  }
  if (result != nullptr && result->is(RunStatus::harness_failure)) harness_failure = result->reason;
  const bool is_single = attempt.disturbances.size() == 1;
  if (attempt.is_survey()) {
    if (is_single && !has_passed && (result == nullptr || !result->images))
      gaps.push_back(attempt_words(*this, attempt) + ": " + (result != nullptr ? result->reason : "not run"));
    return;
  }
  if (images && result != nullptr) {
    Images::Symptom& symptom = images->symptoms[attempt.symptom];
    symptom.is_confirmed |= has_failed;
    symptom.has_passed_run |= has_passed;
    symptom.outcomes.push_back(
        fmt::format("{} [{}]", has_passed ? "the cluster recovered" : result->reason, attempt_words(*this, attempt)));
  }
  const auto add_to = [&](Counts& counts) {
    ++counts.total;
    if (result == nullptr) return;
    ++counts.tried;
    if (!has_passed) ++(has_failed ? counts.failed : counts.inconclusive);
  };
  if (!is_single) return add_to(pairs);
  Activity& activity = activities[attempt.script];
  for (Counts* counts : {&singles, &activity.all, &activity.by_kind[attempt.disturbances.back().kind]}) add_to(*counts);
}

ExitCode SweepReport::exit_code() const {
  if (!failures.empty()) return ExitCode::violated;
  if (!harness_failure.empty()) return ExitCode::harness_failure;
  const auto is_refuted = [](const auto& symptom) { return symptom.second.has_passed_run; };
  const bool has_tried = images ? images->tried_points > 0 && std::ranges::all_of(images->symptoms, is_refuted)
                                : singles.tried > 2 * singles.inconclusive;
  return gaps.empty() && has_tried ? ExitCode::valid : ExitCode::inconclusive;
}

std::string SweepReport::headline() const {
  if (images) return (failures.empty() ? "" : "FAILED. ") + images_headline(*this);
  if (singles.total == 0 && failures.empty() && gaps.empty() && !aims.empty())
    return fmt::format("No fault was tried, because no disturbance matches the aim \"{}\".",
                       fmt::join(aims, "\" and \""));
  if (singles.total == 0 && !failures.empty() && !failures.begin()->second.first.disturbances.empty())
    return "FAILED. A scenario failed before any disturbance was tried.";
  if (singles.total == 0 && failures.empty())
    return "No fault was tried, because no injection point, such as a disk write or a message, was found yet.";
  std::uint64_t points = 0;
  for (const Activity& activity : activities) points += activity.points - activity.folded;
  const std::string scope = fmt::format(
      "{} {}", counted(singles.total, "disturbance"),
      aims.empty() ? "at " + counted(points, "point") : fmt::format("aimed at {}", fmt::join(aims, " and ")));
  const bool is_complete = exit_code() == ExitCode::valid && singles.tried - singles.inconclusive == singles.total;
  std::string text = is_complete
                         ? fmt::format("All {} were tried, and {} recovered from each.", scope, target)
                         : fmt::format("{} of {} were tried: {} failed, {} inconclusive.", grouped(singles.tried),
                                       scope, grouped(singles.failed), grouped(singles.inconclusive));
  if (pairs.tried > 0) {
    text += fmt::format(" Pairs of disturbances: {} tried, {} failed, {} inconclusive.", grouped(pairs.tried),
                        grouped(pairs.failed), grouped(pairs.inconclusive));
  }
  if (!failures.empty() && singles.failed + pairs.failed == 0) text += " A scenario failed without a disturbance.";
  if (!gaps.empty()) text += " Some points are unknown.";
  return (failures.empty() ? "" : "FAILED. ") + text;
}

std::string SweepReport::text(const std::filesystem::path& directory) const {
  std::string lines = activity_table(*this).text() + "\n\n";
  for (const std::string& question : open_questions(*this, /*max_gaps=*/5)) lines += for_terminal(question) + "\n";
  for (const auto& [key, failure] : failures) {
    lines += fmt::format(
        "{}\n  {}\n  {}\n{}\n", for_terminal(attempt_words(*this, failure.first)), for_terminal(failure.result.reason),
        frequency_words(failure),
        failure.result.run.empty() ? "" : "  ordeal replay " + shell_word(directory / failure.result.run) + "\n");
  }
  return fmt::format("{}{}\n{}\n", lines, for_terminal(headline()), (directory / "sweep.html").string());
}

std::string SweepReport::html() const {
  TemplateList failed, problems;
  for (const auto& [key, failure] : failures) {
    failed.push_back({{"attempt", attempt_words(*this, failure.first)},
                      {"reason", failure.result.reason},
                      {"frequency", frequency_words(failure)},
                      {"run", failure.result.run}});
  }
  for (const std::string& question : open_questions(*this, SIZE_MAX)) problems.push_back({{"text", question}});
  const char* style = !failures.empty() ? "invalid" : exit_code() == ExitCode::valid ? "valid" : "not-exercised";
  return html_page("Sweep of " + target, render("sweep.html#sweep", {{"style", style},
                                                                     {"target", target},
                                                                     {"headline", headline()},
                                                                     {"has_images", images.has_value()},
                                                                     {"problems", problems},
                                                                     {"failures", failed},
                                                                     {"disturbances", disturbance_table(*this).html()},
                                                                     {"activities", activity_table(*this).html()}}));
}

}  // namespace ordeal::harness
