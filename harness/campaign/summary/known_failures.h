// Failures that people know about. They are counted, but do not make a campaign fail. Pure; any thread.
//
//   - failure: linearizable/stale-read/links
//     link: https://example.org/issues/12
//     until: 2027-03-01
//   - failure: exits/assertion-log-index/*     whatever follows
//     log: no snapshot * for peer              only if the failure's node logged this at that time
//     target: etcd                             only of this system

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/record/results/results.h"
#include "harness/spec/schema/keys.h"

namespace ordeal::harness {

struct KnownFailure {
  std::string failure{};  // a fingerprint; with a star at the end, all that begin with the text before it
  std::string link{};
  std::string until{};   // a day, "2027-03-01", after which the failure counts as new again; empty: never
  std::string log{};     // see own_lines.h; empty: any
  std::string target{};  // its name; empty: any
  bool operator==(const KnownFailure&) const = default;
};

// Throws ConfigError with place and cure.
std::vector<KnownFailure> parse_known_failures(std::string_view yaml, const std::string& file);

ValueType<std::vector<KnownFailure>> a_known_failure_list();
const Shape& known_failures_shape();

// The entry that covers this failure on that day; nullptr: it is new.
const KnownFailure* find_known(const std::vector<KnownFailure>& known, const RunFailure& failure,
                               std::string_view target, std::string_view today);
// A run is known only if each of its failures is.
bool are_known(const std::vector<KnownFailure>& known, const std::vector<RunFailure>& failures, std::string_view target,
               std::string_view today);
std::vector<KnownPattern> patterns_in_force(const std::vector<KnownFailure>& known, std::string_view target,
                                            std::string_view today);

}  // namespace ordeal::harness
