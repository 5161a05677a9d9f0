#include "harness/verdict/diagnosis/find_suspects.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "harness/record/directory/simulation_file.h"
#include "harness/record/events/run_events.h"
#include "harness/record/history/history_source.h"
#include "harness/spec/plan/nemesis_section.h"
#include "harness/spec/schema/config_error.h"
#include "harness/verdict/diagnosis/contrast.h"
#include "harness/verdict/diagnosis/failing_group.h"
#include "harness/verdict/diagnosis/fingerprint.h"
#include "harness/verdict/diagnosis/guesses.h"
#include "harness/verdict/diagnosis/replica_facts.h"
#include "harness/verdict/diagnosis/stale_read.h"
#include "harness/verdict/diagnosis/suspects.h"
#include "harness/verdict/diagnosis/traits.h"
#include "harness/verdict/failure_evidence.h"
#include "nemesis/plan/voting_group.h"
#include "os/log.h"

namespace ordeal::harness {
namespace {

class Diagnosis {
 public:
  Diagnosis(Results& results, const HistoryDigest& digest, const nemesis::Nodes& voters)
      : results_(results),
        digest_(digest),
        around_{.faults = digest.faults(),
                .leaders = is_elsewhere_ ? no_leaders_ : digest.leaders(),
                .exits = results.exits,
                .snapshots = digest.snapshots()},

        isolations_(voters) {
    const auto found = std::ranges::find_if(results.findings, [](const auto& one) { return one.witness.has_value(); });
    if (found == results.findings.end()) return;
    witness_ = &*found->witness;
    witness_check_ = found->check;
  }

  std::vector<std::string> sentences(const RunDirectory& folder, const Experiments& experiments) && {
    const std::filesystem::path history = folder.history();
    for_each_event(history, [this](const checker::Event& event) { observe(event); });
    const Inquiry inquiry = choose_inquiry(folder);
    std::vector<std::string> lines;
    const Causality causality = causality_in(folder);
    for (const std::string& sentence :
         {repeatability_text(causality), curve_text(causality.curve, notable_events(digest_))}) {
      if (!sentence.empty()) lines.push_back("Experiment: " + sentence);
    }
    for (const std::string& sentence : experiment_sentences(experiments)) lines.push_back("Experiment: " + sentence);
    const bool knows_requests = commands_finding(results_) == nullptr;
    if (!is_elsewhere_ && knows_requests) {
      const std::vector<std::string> observations = add_circumstances(history, inquiry);
      const std::vector<std::string> guesses = guess_causes(failure_, experiments);
      for (std::size_t rank = 0; rank < std::min<std::size_t>(guesses.size(), results_.broken_rule ? 0 : 2); ++rank)
        lines.push_back((rank == 0 ? "Guess: " : "Guess: Or else: ") + guesses[rank]);
      for (const std::string& sentence : observations) lines.push_back("Observed: " + sentence);
    }
    for (const std::string& event : suspects(until_failure(inquiry), around_)) lines.push_back("Observed: " + event);
    if (is_simulated(folder)) {
      lines.emplace_back("Observed: Time, the network and the order of threads were simulated.");
      if (repeatability_text(causality).empty()) lines.back() += " A replay verifies that the failure repeats exactly.";
    }
    return lines;
  }

 private:
  void observe(const checker::Event& event) {
    status_.observe(event);
    isolations_.observe(event);
    if (recovery_of(event)) recovery_end_ = event.time;
    if (const auto step = step_of(event); step && step->verdict >= checker::Verdict::unavailable)
      failed_step_ = event.time;
  }

  Inquiry choose_inquiry(const RunDirectory& folder) const {
    if (const auto& broken = results_.broken_rule) {
      constexpr std::chrono::nanoseconds span = std::chrono::seconds(3);
      return {.time = {std::max(broken->time, span) - span, broken->time}, .written = broken->time};
    }
    if (failure_.is_of(checker::CheckKind::assertions)) return {};  // the SDK records no time
    if (failure_.kind == FailureKind::alarm && failure_.is_of(checker::CheckKind::log_alarms)) {
      const std::vector<FailureMoment> moments = locate_failure(results_, digest_, folder).moments;
      return moments.empty() ? Inquiry() : Inquiry{.time = {.to = moments.front().time}};
    }
    if (failure_.kind == FailureKind::crash) return inquiry_into(unexpected_exits(results_).front(), around_);
    // What a node reports about itself is nearer to the cause than what clients saw of it afterwards.
    const auto conflict = status_.conflict();
    if (conflict && (witness_ == nullptr || conflict->since <= witness_->completion.time))
      return inquiry_into(*conflict);
    if (witness_ != nullptr) return inquiry_into(*witness_);
    const auto end = failure_.is_of(checker::CheckKind::liveness) ? recovery_end_ : results_.load_ended;
    return {.time = {.to = failed_step_.value_or(results_.seen_online ? results_.seen_online->time : end)}};
  }

  // An outage is noticed long after it began, and the faults continue meanwhile.
  Inquiry until_failure(Inquiry inquiry) const {
    if (!failure_.is_of(checker::CheckKind::availability) || failure_.kind != FailureKind::outage) return inquiry;
    for (const FailureMoment& moment : failure_window(results_, digest_).moments)
      inquiry.time.to = std::min(inquiry.time.to, moment.time);
    return inquiry;
  }

  // Returns the sentences that say what was seen.
  std::vector<std::string> add_circumstances(const std::filesystem::path& history, const Inquiry& inquiry) {
    ReplicaFacts replicas(isolations_);
    std::optional<ClueFinder> clues;
    if (witness_ != nullptr && witness_->call.f == "read") clues.emplace(*witness_);
    for_each_event(history, [&](const checker::Event& event) {
      if (event.time <= inquiry.time.to) replicas.observe(event);
      if (clues) clues->observe(event);
    });
    std::vector<std::string> sentences;
    for (RunFailure& failure : results_.failures) {
      std::optional<SeenCircumstance> seen;
      if (failure.kind == FailureKind::outage) {
        const bool lags = results_.outage && !results_.outage->lagging.empty();
        seen = lags ? SeenCircumstance{Circumstance::lagging_node} : replicas.outage();
      } else if (failure.kind == FailureKind::inconsistency && !failure.is_of(checker::CheckKind::raft)) {
        seen = replicas.isolated_write();
        if (!seen && clues && failure.check == witness_check_) seen = observe_missed_write(failure, clues->clues());
      }
      failure.circumstance = seen ? std::optional(seen->circumstance) : std::nullopt;
      if (seen && !seen->sentence.empty() && std::ranges::count(sentences, seen->sentence) == 0)
        sentences.push_back(seen->sentence);
    }
    return sentences;
  }

  std::optional<SeenCircumstance> observe_missed_write(const RunFailure& failure, const Clues& clues) const {
    const checker::Event* newest = newest_change(*witness_);
    const bool is_lost = failure.anomaly == lost_write_anomaly;
    if (newest == nullptr || (!is_lost && failure.anomaly != stale_read_anomaly)) return std::nullopt;
    if (is_lost || clues.shows_later == false) {
      const NearbyEvents nearby = nearby_events(inquiry_into(*witness_), around_);
      if (nearby.ignored_disk_error) return SeenCircumstance{Circumstance::disk_error};
      if (nearby.unsynced_loss) return SeenCircumstance{Circumstance::unsynced_loss};
    }
    if (is_lost) return std::nullopt;
    return observe_stale_read({serving_node(*witness_), witness_->call.time, newest->node}, clues);
  }

  Results& results_;
  const HistoryDigest& digest_;
  const RunFailure& failure_ = first_failure(results_);
  const bool is_elsewhere_ = may_concern_other_group(results_, digest_);
  const std::vector<Leadership> no_leaders_;
  const Surroundings around_;
  const checker::Witness* witness_ = nullptr;
  std::string witness_check_;
  checker::StatusCheck status_;  // even if the plan does not enable it
  Isolations isolations_;
  std::optional<std::chrono::nanoseconds> failed_step_;
  std::chrono::nanoseconds recovery_end_{0};
};

}  // namespace

void diagnose(Results& results, const HistoryDigest& digest, const RunDirectory& folder, const Plan& plan) {
  if (results.fingerprint.empty()) return;
  const std::vector<std::string> voters = nemesis::VotingGroup::of_cluster(node_names(plan.nodes)).voters();
  results.suspects =
      Diagnosis(results, digest, {voters.begin(), voters.end()}).sentences(folder, experiments_in(folder));
  compare_with_passed_runs(results, digest, folder, plan);
}

void compare_with_passed_runs(Results& results, const HistoryDigest& digest, const RunDirectory& folder,
                              const Plan& plan) {
  const PassedRuns passed = passed_runs_near(folder.path(), results.target);
  if (passed.runs * 2 < first_failure(results).compared_with) return;  // the run was moved out of its store
  const LogTiming timing = log_timing_of(results, digest, folder);
  const std::vector<Trait> traits = traits_of(folder.path(), plan, digest, &timing);
  const FailureWindow window = failure_window(results, digest, first_log_alarm(results, folder, timing));
  for (RunFailure& failure : results.failures) {
    const auto crash = std::ranges::find_if(results.exits, [&](const NodeExit& exit) {
      return failure.kind == FailureKind::crash && !exit.expected && crash_anomaly(exit) == failure.anomaly;
    });
    add_contrast(traits, passed, crash != results.exits.end() ? crash->time : window.to, failure);
  }
}

Experiments experiments_in(const RunDirectory& folder) try {
  const std::filesystem::path file = folder.experiments();
  return exists(file) ? experiments_from_json(read_file(file), file.string()) : Experiments();
} catch (const ConfigError& damage) {
  os::log_warning("{}", damage.what());  // the verdict does not depend on the file
  return {};
}

Causality causality_in(const RunDirectory& folder) {
  const std::filesystem::path file = folder.causality();
  return exists(file) ? causality_from_json(read_file(file)) : Causality();
}

}  // namespace ordeal::harness
