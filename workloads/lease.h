// Keys that are attached to leases with a lifetime (lease.cc). Plain values; any thread.

#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "workloads/description.h"

namespace ordeal::workloads {

struct LeaseSpec {
  static constexpr std::string_view name = "lease";
  static constexpr std::string_view description =
      "Attaches keys to leases or sessions, and renews, revokes or abandons them. Finds early, late and undone expiry";
  static constexpr std::string_view check = "lease";

  int keys = 5;
  int ttl = 2;
  std::string read = "linearizable";
  int renew_share = 1, read_share = 2;
  bool operator==(const LeaseSpec&) const = default;

  static void describe(auto& options) {
    options.number({.name = "keys", .help = "Number of leases in use at a time", .most = 1000}, &LeaseSpec::keys);
    options.number({.name = "ttl", .help = "Lifetime of a lease in seconds", .most = 3600}, &LeaseSpec::ttl);
    options.read_mode(&LeaseSpec::read);
    options.mix(Shares<LeaseSpec>{{"renew", &LeaseSpec::renew_share, true}, {"read", &LeaseSpec::read_share}});
  }
  std::vector<std::string> requests() const { return {"grant", "attach", "renew", "revoke", "read"}; }
  std::unique_ptr<Generator> generator(std::uint64_t seed) const;
  static std::vector<Example> examples();
};

inline bool is_lease_request(std::string_view f) {
  return f == "grant" || f == "attach" || f == "renew" || f == "revoke";
}

}  // namespace ordeal::workloads
