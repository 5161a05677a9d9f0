// Finds resources that grow without bound while a cycle of faults repeats over constant live data. Pure; one thread.
//
// No finite run proves that, so the check rules out the ways in which correct systems grow. It splits a node's samples
// into six periods, and takes the minimum of each, which removes the sawtooth of compaction and garbage collection:
//
//   minimum disk use in MiB      idle
//   10  58 106 154 202 250       294    a leak
//   10  58  90  90  90  90              retained snapshots or a pool: the growth ends
//   10  10  74  74  74 138              preallocation: the growth is not steady
//   10  12  14  16  18  20              a log or old versions: the clients' requests explain the growth
//   10  58 106 154 202 250       30     a purge on a timer

#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checker/event_check.h"
#include "harness/cluster/probes/resource_usage.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {

struct ResourceSample {
  ResourceUsage usage{};
  std::int64_t request_bytes = 0;  // an estimate of what all clients have sent so far
  bool after_idle = false;         // the node has had its time to release resources
};
checker::Event resources_event(const std::string& node, const ResourceSample& sample);

class GrowthCheck final : public checker::EventCheck {
 public:
  static constexpr std::size_t samples_for_trend = 9, samples_for_finding = 60;

  explicit GrowthCheck(GrowthAllowance allowance) : allowance_(std::move(allowance)) {}

  void observe(const checker::Event& event) override;
  checker::Finding finding(const checker::History& history) const override;
  checker::NamedViolations anomalies() const override;  // named after the resources

  std::size_t samples() const;  // of the node with the most
  // What grows fast enough to become a finding, such as "the disk use of n3"; empty: nothing.
  std::string suspect() const;

 private:
  struct Series {
    std::vector<ResourceSample> cycles;
    std::optional<ResourceSample> idle;  // after the last cycle
  };
  struct Growth;
  std::vector<Growth> growing() const;

  GrowthAllowance allowance_;
  std::map<std::string, Series> nodes_;
};

}  // namespace ordeal::harness
