#include "harness/campaign/sweep/sweep.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/campaign/sweep/confirmations.h"
#include "harness/record/directory/points_file.h"
#include "harness/record/results/stored_json.h"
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
  if (subject.takes_images) text += subject.test.clock.is_simulated ? "simulated images" : "images";
  return short_digest(text);
}

// Every shard lists the points itself, and a pair belongs to the shard of its first disturbance. Crash images are
// divided by script.
bool belongs_to(const Shard& shard, SweepAttempt attempt, bool takes_images) {
  if (takes_images) return shard.has(attempt.script + 1, 1);
  attempt.disturbances.erase(attempt.disturbances.begin() + 1, attempt.disturbances.end());
  return attempt.is_survey() || shard.has(std::stoull(short_digest(attempt.key()), nullptr, 16) + 1, 1);
}

// A node waits while its image is taken. The checks must know that, or they would blame the target for an outage.
generate::SweptScript with_slow_disks(generate::SweptScript swept) {
  const script::Inject slow{
      .fault = nemesis::SlowDisk{{}, std::chrono::milliseconds(1)}, .name = "images", .nodes = swept.voters};
  std::vector<script::Step>& steps = swept.script.steps;
  steps.insert(steps.begin() + static_cast<std::ptrdiff_t>(swept.first_step), {slow});
  return swept;
}

}  // namespace

Test SweepSubject::test_of(const SweepAttempt& attempt) const {
  Test base{.script = test.script, .target = test.target, .build = test.build};
  base.clock.is_simulated = !takes_images || test.clock.is_simulated;
  if (!base.clock.is_simulated) base.gaps = test.gaps;  // a simulation has none
  const bool is_imaged = takes_images && attempt.is_survey();
  const generate::SweptScript& swept = scripts[attempt.script];
  Test result = with_script(
      base, disturbed(is_imaged ? with_slow_disks(swept) : swept, attempt.disturbances, base.capabilities()));
  result.policy.compact = true;
  result.policy.takes_images = is_imaged;
  return result;
}

std::vector<generate::SweptScript> generated_scripts(const Test& test, bool takes_images) {
  return takes_images ? generate::image_scripts(test.seed(), test.capabilities())
                      : generate::short_scripts(test.seed(), test.target.target);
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
  images_ = {};
  attempts_.clear();
  queue_.clear();
  for (const generate::SweptScript& swept : subject_.scripts) {
    enqueue_surveys({.script = activities_.size()});
    activities_.push_back({swept.name});
  }
  // The confirmation of a crash image is the most promising run there is.
  const std::size_t between = subject_.takes_images ? SIZE_MAX / 2 : options_.runs_between_surveys;
  if (between == 0 || surveys_.empty()) return;
  std::deque<std::size_t> surveys = std::exchange(queue_, {});
  advance();
  for (std::size_t place = 0; !surveys.empty(); surveys.pop_front(), ++place) {
    place = std::min(place + between, queue_.size());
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
  if (!options_.tries_pairs || subject_.takes_images || next_to_pair_ == attempts_.size()) return false;
  const SweepAttempt first = attempts_[next_to_pair_++];
  const SweepResult* result = journal_.find(first.key());
  const bool has_passed = result != nullptr && result->is(RunStatus::passed);
  if (has_passed && first.disturbances.size() == 1 && !first.is_survey() && first.disturbances.front().ends_by_itself())
    enqueue_surveys(first);
  return true;
}

void Sweep::enqueue_surveys(const SweepAttempt& earlier) {
  const Capabilities capabilities = subject_.takes_images ? subject_.test.capabilities() : subject_.test.target.target;
  if (subject_.takes_images && !capabilities.can({nemesis::SlowDiskSpec{}})) return;
  for (const auto& kind : words(nemesis::EventKind{})) {
    const bool is_wanted =
        subject_.takes_images ? kind.value == nemesis::EventKind::file_operation : is_point(kind.value);
    SweepAttempt survey = earlier;
    survey.disturbances.push_back(generate::survey_of(kind.value));
    if (!is_wanted || !capabilities.can(nemesis::Trigger{{{.kind = kind.value}}}) || !is_aimed_at(survey)) continue;
    surveys_.push_back(survey);
    enqueue(survey);
  }
}

// The points of a survey are unknown, so only an aim that names an activity rules it out.
bool Sweep::is_aimed_at(const SweepAttempt& attempt) const {
  return std::ranges::all_of(options_.aims, [&](const std::string& aim) {
    const auto has_aim = [&](const std::string& text) { return text.find(aim) != std::string::npos; };
    if (std::ranges::any_of(subject_.scripts, has_aim, &generate::SweptScript::name))
      return has_aim(subject_.scripts[attempt.script].name);
    return attempt.is_survey() || has_aim(to_string(attempt.disturbances.back()));
  });
}

// An earlier failure comes first, so that a resumed sweep does not pass on a build that is known to be broken.
void Sweep::enqueue(const SweepAttempt& attempt) {
  attempts_.push_back(attempt);
  const std::string key = attempt.key();
  if (std::ranges::any_of(running_, [&](const auto& run) { return run.second.key() == key; })) return;
  if (journal_.must_repeat(key)) {
    queue_.push_front(attempts_.size() - 1);
  } else if (journal_.find(key) == nullptr && belongs_to(options_.shard, attempt, subject_.takes_images)) {
    queue_.push_back(attempts_.size() - 1);
  }
}

std::vector<SweepAttempt> Sweep::attempts_from(const std::vector<SweepAttempt>& surveys) {
  std::vector<SweepAttempt> all;
  for (const SweepAttempt& survey : surveys) {
    const SweepResult* result = journal_.find(survey.key());
    if (result == nullptr) continue;
    auto [attempts, folded] =
        attempts_after(survey, result->points, subject_.scripts[survey.script], subject_.test.target.target);
    if (const std::optional<ImageResults>& images = result->images) {
      images_.add(*images);
      attempts = candidates_among(attempts, *images);
    }
    std::ranges::copy_if(attempts, std::back_inserter(all), std::bind_front(&Sweep::is_aimed_at, this));
    if (survey.disturbances.size() > 1) continue;
    activities_[survey.script].points += result->images ? result->images->points : result->points.size();
    activities_[survey.script].folded += result->images ? result->images->points - result->images->new_points : folded;
  }
  if (subject_.takes_images)
    return confirmations(all, [this](const SweepAttempt& attempt) { return journal_.find(attempt.key()); });
  for (SweepAttempt& attempt : all) attempt.was_tried = journal_.find(attempt.key()) != nullptr;
  sort_by_novelty(all, options_.seed);
  return all;
}

RunSpec Sweep::start(std::size_t id, std::chrono::nanoseconds left) {
  constexpr std::chrono::nanoseconds longest_images = std::chrono::minutes(10);
  const SweepAttempt& attempt = running_[id] = attempts_[queue_.front()];
  queue_.pop_front();
  const fs::path run = directory_ / fmt::format("{}-{}", options_.shard.k, short_digest(attempt.key()));
  try {
    RunSpec spec{.id = id, .test = subject_.test_of(attempt), .directory = run};
    if (!spec.test.policy.takes_images) return spec;
    spec.test.policy.time_limit_ns = std::min(left, longest_images).count();
    spec.limits.timeout += longest_images;
    return spec;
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
  if (subject_.takes_images && attempt.is_survey()) {
    if (const fs::path file = run / images_file; exists(file))
      result.images = try_from_json<ImageResults>(read_file(file));
    if (result.images && !result.images->candidates.empty())
      result.points = read_points(RunDirectory(run)).value_or(result.points);
  } else if (outcome.status == RunStatus::passed) {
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
  if (subject_.takes_images ||
      (options_.runs_between_surveys > 0 && attempt.is_survey() && attempt.disturbances.size() == 1))
    plan_single_disturbances();
}

SweepReport Sweep::report() const {
  SweepReport report{.target = subject_.test.target.target.name, .aims = options_.aims, .activities = activities_};
  if (subject_.takes_images) report.images = images_;
  for (const SweepAttempt& attempt : attempts_) report.count(attempt, journal_.find(attempt.key()));
  for (const auto& [key, result] : journal_.results()) {  // also those of attempts that have not been listed again
    if (result.is(RunStatus::failed))
      report.failures.try_emplace(result.failure_key(), SweepReport::Failure{{}, result, 1});
  }
  return report;
}

}  // namespace ordeal::harness
