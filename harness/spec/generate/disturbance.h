// What a sweep does at a point. Pure; any thread.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/spec/script/script.h"
#include "harness/spec/target/capabilities.h"

namespace ordeal::harness::generate {

struct Disturbance {
  enum class Kind : std::uint8_t {
    // The node stays down until its vote is needed:
    kill,
    power_failure,
    // These end by themselves:
    restart,
    torn_restart,
    blackout,
    io_error,
    stall,
    lost_message,
    late_after_election,
    late_after_restart,
    request,
    transfer,
    removal,
    none  // its point never comes, so the run lists all points of that kind
  };
  Kind kind;
  nemesis::Event point;
  std::optional<nemesis::Event> landmark{};  // an earlier point, from which `point` is counted

  bool ends_by_itself() const { return kind > Kind::power_failure; }
  bool tests_durability() const { return !ends_by_itself() || kind == Kind::blackout || kind == Kind::request; }
  std::uint64_t seed() const;  // of a torn power failure
  // A crash at a message hits the sender, which may not have stored what it has promised.
  const std::string& node() const { return kind < Kind::stall && !point.sender.empty() ? point.sender : point.node; }
};

Disturbance survey_of(nemesis::EventKind points);
std::string_view name_of(Disturbance::Kind kind);
std::string to_string(const Disturbance& disturbance);

// Those that suit the point and that the target supports.
std::vector<Disturbance> disturbances_at(const nemesis::Event& point, const script::Names& voters,
                                         const Capabilities& capabilities);

// Without names and triggers. The first voter leads. A request is no fault, so it has none.
std::vector<script::Inject> faults_of(const Disturbance& disturbance, const script::Names& voters,
                                      script::Duration election_timeout);

}  // namespace ordeal::harness::generate
