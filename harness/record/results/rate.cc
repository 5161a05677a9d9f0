#include "harness/record/results/rate.h"

#include <fmt/format.h>

#include <boost/math/distributions/beta.hpp>

namespace ordeal::harness {

Interval interval_95(const Rate& rate) {
  constexpr double tail = 0.025;
  const double failed = rate.failed, passed = rate.runs - rate.failed;
  Interval interval;
  if (failed > 0) interval.least = boost::math::quantile(boost::math::beta_distribution<>(failed, passed + 1), tail);
  if (passed > 0) interval.most = boost::math::quantile(boost::math::beta_distribution<>(failed + 1, passed), 1 - tail);
  return interval;
}

std::string to_string(const Rate& rate) {
  if (rate.runs == 0) return "0 of 0";
  const Interval interval = interval_95(rate);
  return fmt::format("{} of {} ({:.0f}%; 95% confidence interval: {:.0f}% to {:.0f}%)", rate.failed, rate.runs,
                     100.0 * rate.failed / rate.runs, 100 * interval.least, 100 * interval.most);
}

}  // namespace ordeal::harness
