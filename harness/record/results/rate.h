// How often something failed, and how sure that is. Pure; any thread.

#pragma once

#include <boost/describe/class.hpp>
#include <string>

namespace ordeal::harness {

struct Rate {
  int failed = 0;
  int runs = 0;
  bool operator==(const Rate&) const = default;
};

BOOST_DESCRIBE_STRUCT(Rate, (), (failed, runs))

struct Interval {
  double least = 0, most = 1;
};

// The exact interval of Clopper and Pearson: it contains the true rate in at least 95 of 100 cases.
Interval interval_95(const Rate& rate);

std::string to_string(const Rate& rate);  // "7 of 20 (35 %; 95 % interval: 15 to 59 %)"

}  // namespace ordeal::harness
