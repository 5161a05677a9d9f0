// Executes the `resources` steps. It only records samples and decides how long to continue; the verdict comes from the
// history (growth_check.h). Only the executor's thread calls it.

#pragma once

#include <atomic>
#include <cstdint>
#include <functional>

#include "harness/run/executor/environment.h"
#include "harness/run/executor/outcome.h"
#include "harness/verdict/growth_check.h"

namespace ordeal::harness {

class ResourceWatch {
 public:
  // Counts the clients' requests from now on. The environment must outlive it.
  ResourceWatch(const script::Script& script, const GrowthAllowance& allowance, const Environment& environment);
  ~ResourceWatch();
  ResourceWatch(const ResourceWatch&) = delete;
  ResourceWatch& operator=(const ResourceWatch&) = delete;

  StepOutcome execute(const script::Resources& step, const std::function<bool()>& must_end);

 private:
  checker::History measure(bool after_idle);
  void record(const checker::History& samples) const;
  void await_release(const std::function<bool()>& must_end);

  const Environment& environment_;
  const script::Duration released_within_;
  const std::int64_t bytes_per_request_;
  std::atomic<std::int64_t> requests_ = 0;
  GrowthCheck check_;
};

}  // namespace ordeal::harness
