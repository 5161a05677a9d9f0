#include "harness/spec/generate/disturbance.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/spec/plan/event_section.h"
#include "harness/spec/script/syntax.h"
#include "harness/spec/target/capabilities.h"

namespace ordeal::harness::generate {
namespace {

using namespace std::chrono_literals;

nemesis::Fault error_of(const std::string& operation) {
  using nemesis::DiskCall;
  if (operation.starts_with("create")) return nemesis::DiskFull{};
  const DiskCall call = operation.starts_with("sync")     ? DiskCall::fsync
                        : operation.starts_with("rename") ? DiskCall::rename
                        : operation.starts_with("unlink") ? DiskCall::unlink
                                                          : DiskCall::write;
  return nemesis::IoError{.selector = {}, .call = call};
}

std::vector<Disturbance::Kind> kinds_that_suit(const nemesis::Event& point) {
  using enum Disturbance::Kind;
  if (point.kind == nemesis::EventKind::thread) return {stall};
  if (point.kind == nemesis::EventKind::message)
    return {power_failure, stall, lost_message, late_after_election, late_after_restart, request, transfer, removal};
  std::vector kinds{kill, power_failure, restart, torn_restart, blackout};
  if (!point.text.starts_with("submit")) kinds.push_back(io_error);  // asynchronous calls cannot be made to fail
  if (point.text.starts_with("sync")) kinds.insert(kinds.end(), {stall, request, transfer, removal});
  return kinds;
}

}  // namespace

std::uint64_t Disturbance::seed() const {
  return std::hash<std::string>()(to_string(*this)) % 1'000'000;
}

Disturbance survey_of(nemesis::EventKind points) {
  return {Disturbance::Kind::none, {.kind = points, .count = most_events}};
}

std::string_view name_of(Disturbance::Kind kind) {
  constexpr std::string_view names[]{"kill",
                                     "power failure",
                                     "restart",
                                     "torn restart",
                                     "blackout",
                                     "I/O error",
                                     "stall",
                                     "lost message",
                                     "late after election",
                                     "late after restart",
                                     "request",
                                     "transfer",
                                     "removal",
                                     "none"};
  return names[static_cast<std::size_t>(kind)];
}

std::string to_string(const Disturbance& disturbance) {
  if (disturbance.kind == Disturbance::Kind::none)
    return fmt::format("listing each {}", nemesis::name_of(disturbance.point.kind));
  return fmt::format("{} at {}{}", name_of(disturbance.kind), to_string(disturbance.point),
                     disturbance.landmark ? fmt::format(" after \"{}\"", disturbance.landmark->text) : "");
}

std::vector<Disturbance> disturbances_at(const nemesis::Event& point, const script::Names& voters,
                                         const Capabilities& capabilities) {
  const auto is_offered = [&](const script::Inject& step) {
    return capabilities.can(nemesis::entry_of({.fault = step.fault}, {}));
  };
  std::vector<Disturbance> all;
  for (const Disturbance::Kind kind : kinds_that_suit(point)) {
    if (kind == Disturbance::Kind::request && !capabilities.can(Capability::send_requests)) continue;
    if (kind == Disturbance::Kind::transfer && voters.size() < 2) continue;
    const int fewest = capabilities.target.roles.empty() ? std::max(2, capabilities.target.nodes.least) : 2;
    if (kind == Disturbance::Kind::removal && std::ssize(voters) <= fewest) continue;
    if (std::ranges::all_of(faults_of({kind, point}, voters, 1s), is_offered)) all.push_back({kind, point});
  }
  return all;
}

std::vector<script::Inject> faults_of(const Disturbance& disturbance, const script::Names& voters,
                                      script::Duration election_timeout) {
  using enum Disturbance::Kind;
  using nemesis::PowerFailure, nemesis::Torn;
  constexpr script::Duration instant = 5ms;
  const script::Duration election = 3 * election_timeout;  // a random timeout lasts up to twice the minimum
  const script::Names node{disturbance.node()}, sender{disturbance.point.sender};
  const script::Links link{sender, {disturbance.point.node}};
  const script::Inject late{.fault = script::constant_delay(election + election_timeout, /*reorder=*/true),
                            .links = link,
                            .duration = election + election_timeout + instant};
  switch (disturbance.kind) {
    case kill:
      return {{.fault = nemesis::Kill{}, .nodes = node}};
    case power_failure:
      return {{.fault = PowerFailure{{}, Torn::no}, .nodes = node}};
    case restart:
      return {{.fault = nemesis::Kill{}, .nodes = node, .duration = instant}};
    case torn_restart:
      return {{.fault = PowerFailure{{}, Torn::yes}, .nodes = node, .seed = disturbance.seed(), .duration = instant}};
    case blackout: {
      const script::Inject failure{.fault = PowerFailure{{}, Torn::no}, .nodes = voters, .duration = instant};
      if (voters.size() <= 2) return {failure};
      // The others are a majority, which must not finish its syncs while this node is held.
      return {{.fault = nemesis::SlowDisk{{}, 4 * instant}, .nodes = voters, .duration = 2 * instant}, failure};
    }
    case io_error:
      return {{.fault = error_of(disturbance.point.text), .nodes = node, .duration = instant}};
    case stall:
      return {{.fault = nemesis::Pause{}, .nodes = node, .duration = election, .is_stall = true}};
    case lost_message:
      return {{.fault = nemesis::Packets{.kind = nemesis::PacketKind::reset}, .links = link, .duration = instant}};
    case late_after_election:
      return {late, {.fault = nemesis::Pause{}, .nodes = {voters.front()}, .duration = election}};
    case late_after_restart:
      return {late, {.fault = nemesis::Kill{}, .nodes = sender, .duration = instant}};
    case transfer:
      return {{.fault = nemesis::Transfer{},
               .nodes = {node.front() == voters.front() ? voters.at(1) : node.front()},
               .duration = election_timeout}};
    case removal:
      return {{.fault = nemesis::Membership{node.front() == voters.front() ? nemesis::MembershipKind::remove_leader
                                                                           : nemesis::MembershipKind::remove_follower,
                                            2},
               .duration = election}};
    case none:
      return {{.fault = nemesis::Pause{}, .nodes = voters, .is_stall = true}};  // the list of points uses these names
    case request:
      break;
  }
  return {};
}

}  // namespace ordeal::harness::generate
