#include "checker/lease/lease_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "checker/phrases.h"
#include "checker/status/affected.h"

namespace ordeal::checker {
namespace {

using namespace std::chrono_literals;

constexpr auto timer_resolution = 50ms;  // by which a server's timer may fire early
constexpr auto election_notice = 1s;     // until the history shows that the leader has changed
constexpr const char* never_expired = "never-expired";

double lease_seconds(std::chrono::nanoseconds time) {
  return std::chrono::duration<double>(time).count();
}

}  // namespace

std::chrono::nanoseconds lease_ttl(const Value& grant) {
  const Value* field = grant.find("ttl");
  const std::string text = field == nullptr ? "" : unquoted(*field);
  double seconds = 0;
  const bool is_number =
      std::from_chars(text.data(), text.data() + text.size(), seconds).ptr == text.data() + text.size();
  return is_number && seconds > 0 && seconds < 1e9 ? std::chrono::round<std::chrono::nanoseconds>(seconds * 1s) : 0ns;
}

void LeaseCheck::observe_fault(const Event& event) {
  const std::optional<Affected> fault = affected_by(event);
  const std::optional<LeaderClaim> claim = leader_claim_of(event);
  const bool is_new_leader = claim && claim->leads && std::exchange(leader_, claim) != claim;
  if (fault || is_new_leader || event.f == "exit") {
    last_disturbance_ = event.time;
    // An election is recorded only after its effect. The lease may prove the same violation again later.
    std::erase_if(violations_, [&](const auto& one) {
      return one.second.anomaly == never_expired && event.time < one.second.culprit.completed + election_notice;
    });
  }
  if (!fault) return;
  active_faults_.erase(fault->fault);
  if (!fault->nobody()) active_faults_.insert(fault->fault);
  if (event.f != "clock") return;
  const Time began(event.value.field_or("began_ns", event.time.count()));
  clock_faults_.try_emplace(fault->fault, Interval{began}).first->second.to =
      fault->nobody() ? event.time : Time::max();
}

void LeaseCheck::observe(const Event& event) {
  if (event.process == nemesis_process) return observe_fault(event);
  if (!event.key) return;
  has_times_ |= event.time != Time(0);
  if (event.type == EventType::invoke) open_[event.process] = {{event.index}, event.time, {}, lease_ttl(event.value)};
  const auto open = open_.find(event.process);
  if (open == open_.end()) return;
  Call call = open->second;
  call.place.completion = event.index;
  call.completed = event.time;
  if (event.type != EventType::invoke) open_.erase(open);
  if (event.f == "grant" && event.type == EventType::ok)
    leases_[*event.key] = {event.value.find("ttl") ? lease_ttl(event.value) : call.requested_ttl, call, call};

  const auto found = leases_.find(*event.key);
  if (found == leases_.end() || call.place.call < found->second.grant.place.completion) return;
  Lease& lease = found->second;
  if (event.f == "revoke")
    lease.revocations += event.type == EventType::invoke ? 1 : event.type == EventType::fail ? -1 : 0;
  if (event.f == "renew") {
    lease.open_renewals += event.type == EventType::invoke ? 1 : -1;
    lease.unused.reset();
  }
  if (event.type == EventType::ok) complete(event, call, lease);
  if (event.f == "renew" && event.type == EventType::fail && event.error == "lease-expired")
    check_denial(*event.key, call, lease);
}

// A denial does not count as the end of the lease, because a server may delete the key a little later.
void LeaseCheck::check_denial(const std::string& key, const Call& denial, const Lease& lease) {
  const Call& start = lease.renewal.place.completion < denial.place.call ? lease.renewal : lease.grant;
  const Time lifetime = denial.completed - start.invoked;
  if (lease.end || lease.revocations > 0 || lifetime + timer_resolution >= lease.ttl) return;
  add({"denied-early",
       fmt::format("a lease with a TTL of {:g} s was reported as expired {:.3f} s after it was {}",
                   lease_seconds(lease.ttl), lease_seconds(lifetime),
                   start.place == lease.grant.place ? "granted" : "renewed"),
       key, denial, start, /*depends_on_time=*/true});
}

void LeaseCheck::complete(const Event& event, const Call& call, Lease& lease) {
  const std::string& key = *event.key;
  const bool is_gone = event.f == "revoke" || (event.f == "read" && event.value.is_nil());
  if (is_gone) {
    if (lease.end) return;
    lease.end = call;
    lease.has_expired = lease.revocations == 0;
    return check_lifetime(key, lease);
  }
  if (lease.end && lease.end->place.completion < call.place.call) {
    const char* ended = lease.has_expired ? "expired" : "been revoked";
    if (event.f == "renew")
      return add(
          {"renewed-after-end", fmt::format("a lease was renewed after it had {}", ended), key, call, *lease.end});
    return add({"outlived-lease", fmt::format("a key was read after its lease had {}", ended), key, call, *lease.end});
  }
  if (event.f == "renew") {
    if (call.invoked > lease.renewal.invoked) lease.renewal = call;
    return check_lifetime(key, lease);
  }
  if (!active_faults_.empty() || lease.open_renewals > 0 || lease.ttl == 0s) return;
  if (!lease.unused || lease.unused->invoked < last_disturbance_) lease.unused = call;
  if (const Time unused = call.invoked - lease.unused->completed; unused > 2 * lease.ttl + grace) {
    add({never_expired,
         fmt::format("a lease with a TTL of {:g} s did not expire within {:.1f} s without a renewal, fault or election",
                     lease_seconds(lease.ttl), lease_seconds(unused)),
         key, call, *lease.unused, /*depends_on_time=*/true});
  }
}

void LeaseCheck::check_lifetime(const std::string& key, const Lease& lease) {
  if (!lease.has_expired) return;
  const Time lifetime = lease.end->completed - lease.renewal.invoked;
  if (lifetime + timer_resolution >= lease.ttl) return;
  add({"expired-early",
       fmt::format("a lease with a TTL of {:g} s expired early: its key was gone {:.3f} s after it was {}",
                   lease_seconds(lease.ttl), lease_seconds(lifetime),
                   lease.renewal.place == lease.grant.place ? "granted" : "renewed"),
       key, *lease.end, lease.renewal, /*depends_on_time=*/true});
}

void LeaseCheck::add(Violation violation) {
  violations_.try_emplace({violation.key, violation.anomaly}, violation);
}

// A clock fault is recorded only after its effect, so it may withdraw an earlier violation.
std::vector<LeaseCheck::Violation> LeaseCheck::standing() const {
  std::vector<Violation> all;
  for (const auto& [name, violation] : violations_) {
    const Interval span{std::min(violation.other.invoked, violation.culprit.invoked), violation.culprit.completed};
    const auto overlaps = [&](const auto& fault) {
      return fault.second.from <= span.to && span.from <= fault.second.to;
    };
    if (violation.depends_on_time && (!has_times_ || std::ranges::any_of(clock_faults_, overlaps))) continue;
    all.push_back(violation);
  }
  std::ranges::sort(all, {}, [](const Violation& one) { return one.culprit.place.completion; });
  return all;
}

NamedViolations LeaseCheck::anomalies() const {
  NamedViolations named;
  for (const Violation& one : standing()) add_if_new(named, {one.anomaly, one.sentence});
  return named;
}

Finding LeaseCheck::finding(const History& history) const {
  const std::vector<Violation> violations = standing();
  if (violations.empty()) {
    if (!has_times_ && !leases_.empty())
      return {"lease", Verdict::unknown, "the history has no times, so it cannot show how long a lease has lasted"};
    for (const auto& [key, lease] : leases_) {
      if (lease.ttl == 0s)
        return {"lease", Verdict::unknown, fmt::format("key {}: the grant has no `ttl`, in seconds above 0", key)};
    }
    const auto expired = std::ranges::count_if(leases_, [](const auto& one) { return one.second.has_expired; });
    if (expired == 0) return {"lease", Verdict::not_exercised, "no lease was seen to expire; let the run last longer"};
    return {"lease", Verdict::valid,
            fmt::format("no lease ended early or came back: {} granted, of which {} expired",
                        quantity(leases_.size(), "lease"), expired)};
  }
  const Violation& first = violations.front();
  Finding finding{"lease", Verdict::invalid, fmt::format("key {}: {}", first.key, first.sentence)};
  if (violations.size() > 1) finding.summary += fmt::format(" (and {} more)", violations.size() - 1);
  finding.witness = witness_of(
      history, first.key, first.culprit.place, {first.other.place},
      fmt::format("{}. See {}. It conflicts with {}.", sentence_case(first.sentence),
                  named_with_events(history, first.culprit.place), named_with_events(history, first.other.place)));
  return finding;
}

}  // namespace ordeal::checker
