// Failures that people know about. They are counted, but do not make a campaign fail. Pure; any thread.
//
//   - failure: linearizable/stale/links
//     link: https://example.org/issues/12
//     until: 2027-03-01
//   - failure: exits/assertion-log-index/*     whatever follows

#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace ordeal::harness {

struct KnownFailure {
  std::string failure{};  // a fingerprint; with a star at the end, all that begin with the text before it
  std::string link{};
  std::string until{};  // a day, "2027-03-01", after which the failure counts as new again; empty: never
  bool operator==(const KnownFailure&) const = default;
};

// Throws ConfigError with place and cure.
std::vector<KnownFailure> parse_known_failures(std::string_view yaml, const std::string& file);

struct Shape;
const Shape& known_failures_shape();  // see spec/schema/shape.h

// The entry that covers this failure on that day; nullptr: it is new.
const KnownFailure* find_known(const std::vector<KnownFailure>& known, std::string_view fingerprint,
                               std::string_view today);

bool matches(const KnownFailure& known, std::string_view fingerprint);

}  // namespace ordeal::harness
