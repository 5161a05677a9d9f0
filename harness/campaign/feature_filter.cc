#include "harness/campaign/feature_filter.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <string_view>
#include <utility>

namespace ordeal::harness {
namespace {

constexpr double min_share = 0.05;

struct FailureTally {
  int runs = 0, failed = 0;
  std::map<std::string_view, int> anomalies{};

  void add(std::string_view anomaly) {
    ++runs;
    if (anomaly.empty()) return;
    ++failed;
    ++anomalies[anomaly];
  }
  double pass_rate() const { return static_cast<double>(runs - failed) / runs; }
  // If all of these runs fail with the same probability.
  double log_likelihood() const {
    if (failed == 0 || failed == runs) return 0;
    return failed * std::log(1 - pass_rate()) + (runs - failed) * std::log(pass_rate());
  }
};

bool has_feature(const RunFeatures& run, const std::string& name) {
  return std::ranges::find(run, name, &RunFeature::name) != run.end();
}

}  // namespace

void FeatureFilter::observe_verdict(const RunFeatures& run, const std::string& failure) {
  if (run.empty()) return;
  for (const RunFeature& feature : run) {
    proven_.insert(feature.name);
    misses_.erase(feature.name);
  }
  samples_.push_back({run, failure});
  if (samples_.size() > window) samples_.pop_front();
  causes_.reset();
}

void FeatureFilter::observe_no_verdict(const RunFeatures& run) {
  const auto unproven = std::ranges::find_if(run, [&](const RunFeature& one) { return !proven_.contains(one.name); });
  if (unproven != run.end()) ++misses_[unproven->name];
}

std::optional<Avoidance> FeatureFilter::objection(const RunFeatures& run, double chance) {
  constexpr int max_misses = 3;
  if (chance < min_share || proven_.empty()) return std::nullopt;
  for (const RunFeature& feature : run) {
    const auto misses = misses_.find(feature.name);
    if (misses == misses_.end() || misses->second < max_misses) continue;
    std::string reason = fmt::format("none of {} reached a verdict", misses->second);
    if (!feature.declaration.empty())
      reason += fmt::format("; if the target cannot run them, declare `{}` in its file", feature.declaration);
    return Avoidance{feature.name, reason, min_share};
  }
  if (!causes_) causes_ = infer_causes();
  for (const Avoidance& cause : *causes_) {
    if (chance >= cause.share && has_feature(run, cause.feature)) return cause;
  }
  return std::nullopt;
}

std::vector<Avoidance> FeatureFilter::infer_causes() const {
  std::vector<Avoidance> causes;
  if (std::ranges::all_of(samples_, [](const Sample& sample) { return sample.anomaly.empty(); })) return causes;
  std::vector<const Sample*> rest;
  for (const Sample& sample : samples_) rest.push_back(&sample);
  while (std::optional<Avoidance> cause = strongest_cause(rest)) {
    std::erase_if(rest, [&](const Sample* sample) { return has_feature(sample->features, cause->feature); });
    causes.push_back(std::move(*cause));
  }
  return causes;
}

std::optional<Avoidance> FeatureFilter::strongest_cause(const std::vector<const Sample*>& samples) {
  constexpr int min_repeats = 3;            // a feature that keeps finding other anomalies is worth its time
  constexpr double max_survival = 2.0 / 3;  // a rarer failure hides little
  constexpr double min_evidence = 11;       // of the G-test; one in two thousand harmless features reaches it
  FailureTally all;
  std::map<std::string_view, FailureTally> by_feature;
  for (const Sample* sample : samples) {
    all.add(sample->anomaly);
    for (const RunFeature& feature : sample->features) by_feature[feature.name].add(sample->anomaly);
  }
  std::optional<Avoidance> strongest;
  double best = min_evidence;
  for (const auto& [name, with] : by_feature) {
    const FailureTally without{.runs = all.runs - with.runs, .failed = all.failed - with.failed};
    if (with.failed - std::ssize(with.anomalies) < min_repeats || without.failed == without.runs) continue;
    const double survival = with.pass_rate() / without.pass_rate();  // of the runs that would otherwise pass
    const double evidence = 2 * (with.log_likelihood() + without.log_likelihood() - all.log_likelihood());
    if (survival > max_survival || evidence <= best) continue;
    best = evidence;
    const auto usual = std::ranges::max_element(with.anomalies, {}, [](const auto& entry) { return entry.second; });
    strongest = {.feature = std::string(name),
                 .reason = fmt::format("{} of {} failed, most often with {}, compared with {} of {} other runs",
                                       with.failed, with.runs, usual->first, without.failed, without.runs),
                 .share = survival * survival};
  }
  return strongest;
}

}  // namespace ordeal::harness
