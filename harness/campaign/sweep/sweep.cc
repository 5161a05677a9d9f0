#include "harness/campaign/sweep/sweep.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/record/directory/points_file.h"
#include "harness/run/process/program.h"
#include "harness/spec/schema/config_error.h"
#include "harness/text/escape.h"
#include "harness/text/quantities.h"
#include "harness/text/sha256.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

std::string short_digest(const std::string& text) {
  return sha256_of_text(text).substr(0, 12);
}

std::string identity_of(const SweepSubject& subject, const BuildIdentity& build) {
  std::string text = sha256_of_file(program_file()) + build.declared_hash();
  for (const generate::SweptScript& swept : subject.scripts) text += to_yaml(swept.script);
  return short_digest(text);
}

// Every shard lists the points itself, and a pair belongs to the shard of its first disturbance.
bool belongs_to(const Shard& shard, SweepAttempt attempt) {
  attempt.disturbances.erase(attempt.disturbances.begin() + 1, attempt.disturbances.end());
  return attempt.is_survey() || shard.has(std::stoull(short_digest(attempt.key()), nullptr, 16) + 1, 1);
}

}  // namespace

Test SweepSubject::test_of(const SweepAttempt& attempt) const {
  Test result =
      with_script({.script = test.script, .target = test.target, .build = test.build},  // a simulation has no gaps
                  disturbed(scripts[attempt.script], attempt.disturbances, test.target.target));
  result.clock.is_simulated = result.policy.compact = true;
  return result;
}

Sweep::Sweep(SweepSubject subject, SweepOptions options)
    : subject_(std::move(subject)),
      options_(std::move(options)),
      directory_(options_.store / "sweeps" / identity_of(subject_, build_)),
      journal_(directory_ / fmt::format("{}-shard-{}-of-{}.jsonl", options_.owner, options_.shard.k, options_.shard.n),
               options_.resumes, build_) {
  plan_single_disturbances();
}

// Derives the queue anew from the journal, so that the points of the latest survey take their places in the order.
void Sweep::plan_single_disturbances() {
  activities_.clear();
  attempts_.clear();
  queue_.clear();
  for (const generate::SweptScript& swept : subject_.scripts) {
    enqueue_surveys({.script = activities_.size()});
    activities_.push_back({swept.name});
  }
  if (options_.runs_between_surveys == 0 || surveys_.empty()) return;
  std::deque<std::size_t> surveys = std::exchange(queue_, {});
  advance();
  for (std::size_t place = 0; !surveys.empty(); surveys.pop_front(), ++place) {
    place = std::min(place + options_.runs_between_surveys, queue_.size());
    queue_.insert(queue_.begin() + static_cast<std::ptrdiff_t>(place), surveys.front());
  }
}

bool Sweep::has_next() {
  const auto is_survey = [&](const auto& run) { return run.second.is_survey(); };
  while (queue_.empty()) {
    if (std::ranges::any_of(running_, is_survey) || !advance()) return false;
  }
  return true;
}

// In a pair, the second disturbance hits the same node while it recovers from the first. There are too many to try all.
bool Sweep::advance() {
  constexpr std::size_t pairs_per_single = 32;
  if (!surveys_.empty()) {
    std::size_t pairs = 0;
    for (const SweepAttempt& attempt : attempts_from(std::exchange(surveys_, {}))) {
      const std::vector<generate::Disturbance>& all = attempt.disturbances;
      if (all.size() == 1 || (all.front().node() == all.back().node() && ++pairs <= pairs_per_single)) enqueue(attempt);
    }
    return true;
  }
  if (!options_.tries_pairs || next_to_pair_ == attempts_.size()) return false;
  const SweepAttempt first = attempts_[next_to_pair_++];
  const SweepResult* result = journal_.find(first.key());
  const bool has_passed = result != nullptr && result->is(RunStatus::passed);
  if (has_passed && first.disturbances.size() == 1 && !first.is_survey() && first.disturbances.front().ends_by_itself())
    enqueue_surveys(first);
  return true;
}

void Sweep::enqueue_surveys(const SweepAttempt& earlier) {
  for (const auto& kind : words(nemesis::EventKind{})) {
    if (!is_point(kind.value) ||
        !Capabilities(subject_.test.target.target).can(nemesis::Trigger{{{.kind = kind.value}}}))
      continue;
    surveys_.emplace_back(earlier).disturbances.push_back(generate::survey_of(kind.value));
    enqueue(surveys_.back());
  }
}

// An earlier failure comes first, so that a resumed sweep does not pass on a build that is known to be broken.
void Sweep::enqueue(const SweepAttempt& attempt) {
  attempts_.push_back(attempt);
  const std::string key = attempt.key();
  if (std::ranges::any_of(running_, [&](const auto& run) { return run.second.key() == key; })) return;
  if (journal_.must_repeat(key)) {
    queue_.push_front(attempts_.size() - 1);
  } else if (journal_.find(key) == nullptr && belongs_to(options_.shard, attempt)) {
    queue_.push_back(attempts_.size() - 1);
  }
}

std::vector<SweepAttempt> Sweep::attempts_from(const std::vector<SweepAttempt>& surveys) {
  std::vector<SweepAttempt> all;
  for (const SweepAttempt& survey : surveys) {
    const SweepResult* result = journal_.find(survey.key());
    if (result == nullptr) continue;
    const auto [attempts, folded] =
        attempts_after(survey, result->points, subject_.scripts[survey.script], subject_.test.target.target);
    all.insert(all.end(), attempts.begin(), attempts.end());
    if (survey.disturbances.size() > 1) continue;
    activities_[survey.script].points += result->points.size();
    activities_[survey.script].folded += folded;
  }
  for (SweepAttempt& attempt : all) attempt.was_tried = journal_.find(attempt.key()) != nullptr;
  sort_by_novelty(all, options_.seed);
  return all;
}

RunSpec Sweep::start(std::size_t id) {
  const SweepAttempt& attempt = running_[id] = attempts_[queue_.front()];
  queue_.pop_front();
  const fs::path run = directory_ / fmt::format("{}-{}", options_.shard.k, short_digest(attempt.key()));
  try {
    return {.id = id, .test = subject_.test_of(attempt), .directory = run};
  } catch (const ConfigError& error) {
    return {.id = id, .rejection = error.what(), .directory = run};
  }
}

void Sweep::finish(std::size_t id, const fs::path& run, RunOutcome& outcome, bool is_kept) {
  const SweepAttempt attempt = running_.extract(id).mapped();
  // The stall of a survey and the slow disk before a blackout need no effect, so they must not count as "never worked".
  const auto is_unused_aid = [&](const auto& fault) {
    return fault.second.with_effect == 0 && (attempt.is_survey() || fault.first == nemesis::SlowDisk::name);
  };
  if (outcome.results) std::erase_if(outcome.results->faults, is_unused_aid);
  SweepResult result{attempt.key()};
  if (outcome.status == RunStatus::passed) {
    const std::optional<std::vector<nemesis::Point>> points = read_points(RunDirectory(run));
    if (attempt.is_survey() != points.has_value()) {
      outcome.status = RunStatus::inconclusive;
      outcome.reason = points ? "the point was not reached" : "no points were recorded";
    } else if (points && points->size() >= max_points) {
      outcome.status = RunStatus::inconclusive;
      outcome.reason =
          fmt::format("there are {} or more; shorten the scenario, or remove its load", grouped(max_points));
    } else if (points) {
      result.points = *points;
    }
  }
  result.status = static_cast<int>(outcome.status);
  result.verdict = static_cast<int>(outcome.verdict());
  result.reason = valid_utf8(outcome.reason);
  if (outcome.status == RunStatus::failed) {
    result.fingerprint = outcome.results->fingerprint;
    result.failures = outcome.results->failures;
    if (is_kept && run.parent_path() == directory_) result.run = run.filename();
  }
  journal_.add(result, RunDirectory(run));
  if (options_.runs_between_surveys > 0 && attempt.is_survey() && attempt.disturbances.size() == 1)
    plan_single_disturbances();
}

SweepReport Sweep::report() const {
  SweepReport report{.target = subject_.test.target.target.name, .activities = activities_};
  for (const SweepAttempt& attempt : attempts_) report.count(attempt, journal_.find(attempt.key()));
  for (const auto& [key, result] : journal_.results()) {  // also those of attempts that have not been listed again
    if (result.is(RunStatus::failed))
      report.failures.try_emplace(result.failure_key(), SweepReport::Failure{{}, result, 1});
  }
  return report;
}

}  // namespace ordeal::harness
