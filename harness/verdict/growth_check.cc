#include "harness/verdict/growth_check.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>

#include "checker/pipeline/check_kind.h"
#include "harness/record/events/run_events.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

constexpr const char* resources_observation = "resources";
constexpr std::size_t max_periods = 6, min_period_samples = 3;

using UsageField = std::int64_t ResourceUsage::*;

struct Resource {
  const char *key, *noun;  // the key is in target files and fingerprints
  UsageField used;
  std::uint64_t GrowthAllowance::* allowed;
  bool is_bytes;

  std::string text(const ResourceSample& sample) const {
    const auto amount = static_cast<std::uint64_t>(sample.usage.*used);
    return is_bytes ? bytes_text(amount) : grouped(amount);
  }
};

// Causes come before their effects: leaked threads hold descriptors and memory.
constexpr Resource checked_resources[] = {
    {"disk", "disk use", &ResourceUsage::disk, &GrowthAllowance::disk, true},
    {"threads", "thread count", &ResourceUsage::threads, &GrowthAllowance::threads, false},
    {"descriptors", "descriptor count", &ResourceUsage::descriptors, &GrowthAllowance::descriptors, false},
    {"memory", "memory use", &ResourceUsage::memory, &GrowthAllowance::memory, true}};

struct GrowthTrend {
  UsageField used;
  double allowed, amplification;

  double unexplained(const ResourceSample& sample) const {
    return static_cast<double>(sample.usage.*used) - amplification * static_cast<double>(sample.request_bytes);
  }

  std::vector<double> minima(std::span<const ResourceSample> samples) const {
    std::vector<double> result;
    for (std::size_t left = std::min(max_periods, samples.size() / min_period_samples); left > 0; --left) {
      const auto period = samples.first(samples.size() / left);
      double& minimum = result.emplace_back(unexplained(period.front()));
      for (const ResourceSample& sample : period) minimum = std::min(minimum, unexplained(sample));
      samples = samples.subspan(period.size());
    }
    return result;
  }

  bool keeps_rising(std::span<const ResourceSample> samples, const std::optional<ResourceSample>& idle) const {
    const std::vector<double> lows = minima(samples);
    std::vector<double> rises;
    for (std::size_t i = 1; i < lows.size(); ++i) rises.push_back(lows[i] - lows[i - 1]);
    const double total = lows.back() - lows.front(), last = rises.back(), count = static_cast<double>(rises.size());
    // A short series gets its share of the allowance, less a margin, because it only decides whether to continue.
    const double share = static_cast<double>(samples.size()) / GrowthCheck::samples_for_finding;
    const double limit = share < 1 ? allowed * share / 2 : allowed;
    std::ranges::sort(rises);
    const bool is_steady = rises.front() > limit / count / 2;
    const bool levels_off = last < rises[(rises.size() - 1) / 2] * 2 / 3;
    const bool was_released = idle && unexplained(*idle) - lows.front() < total * 3 / 4;
    return total > limit && is_steady && !levels_off && !was_released;
  }
};

bool grows(const Resource& resource, std::span<const ResourceSample> samples, const std::optional<ResourceSample>& idle,
           const GrowthAllowance& allowance) {
  if (samples.size() < GrowthCheck::samples_for_trend) return false;
  GrowthTrend trend{resource.used, static_cast<double>(allowance.*resource.allowed),
                    resource.is_bytes ? static_cast<double>(allowance.amplification) : 0};
  if (resource.used == &ResourceUsage::memory) {
    // A garbage collector may wait until the heap has doubled, or until the heap that it has reserved is full.
    if (!GrowthTrend{&ResourceUsage::reserved, trend.allowed, trend.amplification}.keeps_rising(samples, idle))
      return false;
    trend.allowed = std::max(trend.allowed, static_cast<double>(samples.front().usage.memory));
  }
  return trend.keeps_rising(samples, idle);
}

// The groups that account for at least a tenth of the growth.
std::string accumulating_files(ResourceUsage first, const ResourceUsage& last) {
  std::string text;
  for (const auto& [pattern, group] : last.files) {
    if (group.bytes - first.files[pattern].bytes < (last.disk - first.disk) / 10) continue;
    text += fmt::format("; {} has reached {} in {}", pattern, bytes_text(static_cast<std::uint64_t>(group.bytes)),
                        counted(static_cast<std::uint64_t>(group.count), "file"));
  }
  return text;
}

}  // namespace

struct GrowthCheck::Growth {
  const Resource& resource;
  const std::string& node;
  const Series& series;

  bool is_confirmed() const { return series.idle && series.cycles.size() >= samples_for_finding; }
  std::string subject() const { return fmt::format("the {} of {}", resource.noun, node); }

  std::string summary() const {
    const ResourceSample &first = series.cycles.front(), &last = series.cycles.back();
    return fmt::format("{} grew steadily from {} to {} in {} cycles{}", subject(), resource.text(first),
                       resource.text(last), series.cycles.size(),
                       resource.used == &ResourceUsage::disk ? accumulating_files(first.usage, last.usage) : "");
  }

  std::string values() const {
    std::vector<std::string> texts;
    for (std::size_t i = 0; i <= max_periods; ++i)
      texts.push_back(resource.text(series.cycles[i * (series.cycles.size() - 1) / max_periods]));
    if (series.idle) texts.push_back(fmt::format("and {} after the idle period", resource.text(*series.idle)));
    return fmt::format("{} over time: {}", subject(), fmt::join(texts, ", "));
  }
};

checker::Event resources_event(const std::string& node, const ResourceSample& sample) {
  checker::Map value = to_map(sample.usage);
  value.emplace_back("request_bytes", sample.request_bytes);
  value.emplace_back("after_idle", sample.after_idle);
  return harness_event(resources_observation, std::move(value), node);
}

void GrowthCheck::observe(const checker::Event& event) {
  if (event.process != checker::nemesis_process || event.f != resources_observation) return;
  const ResourceSample sample{resource_usage_of(event.value), event.value.field_or<std::int64_t>("request_bytes"),
                              event.value.field_or<bool>("after_idle")};
  if (sample.usage.threads == 0) return;  // a node that is down cannot clean up
  Series& series = nodes_[event.node];
  series.idle = sample.after_idle ? std::optional(sample) : std::nullopt;
  if (!sample.after_idle) series.cycles.push_back(sample);
}

std::size_t GrowthCheck::samples() const {
  std::size_t most = 0;
  for (const auto& [node, series] : nodes_) most = std::max(most, series.cycles.size());
  return most;
}

// The confirmed ones, if there are any.
std::vector<GrowthCheck::Growth> GrowthCheck::growing() const {
  std::vector<Growth> confirmed, suspected;
  for (const Resource& resource : checked_resources) {
    for (const auto& [node, series] : nodes_) {
      if (!grows(resource, series.cycles, series.idle, allowance_)) continue;
      const Growth growth{resource, node, series};
      (growth.is_confirmed() ? confirmed : suspected).push_back(growth);
    }
  }
  return confirmed.empty() ? suspected : confirmed;
}

std::string GrowthCheck::suspect() const {
  const std::vector<Growth> found = growing();
  return found.empty() ? "" : found.front().subject();
}

checker::NamedViolations GrowthCheck::anomalies() const {
  checker::NamedViolations found;
  for (const Growth& growth : growing()) {
    if (growth.is_confirmed()) add_if_new(found, {growth.resource.key, growth.summary()});
  }
  return found;
}

checker::Finding GrowthCheck::finding(const checker::History& /*history*/) const {
  using enum checker::Verdict;
  const std::string name = check_name(checker::CheckKind::growth);
  if (samples() < samples_for_trend)
    return {name, not_exercised,
            fmt::format("only {} of the resources; a trend needs {}", counted(samples(), "sample"), samples_for_trend)};
  const std::vector<Growth> found = growing();
  if (found.empty())
    return {name, valid,
            fmt::format("no lasting growth of disk use, memory, descriptors or threads in {} cycles", samples())};
  const Growth& first = found.front();
  checker::Finding finding{name, first.is_confirmed() ? unavailable : not_exercised, first.summary()};
  for (const Growth& growth : found) finding.details.push_back(growth.values());
  if (first.is_confirmed()) {
    finding.details.push_back(
        fmt::format("if this growth has a bound, declare it as growth.{} in the target file; if the cleanup takes "
                    "longer than {}, raise growth.released-within",
                    first.resource.key, duration_text(allowance_.released_within)));
  } else {
    finding.summary +=
        fmt::format("; a verdict needs {} samples and then the step `resources: check`", samples_for_finding);
  }
  return finding;
}

}  // namespace ordeal::harness
