// The requests of an audit.

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>

#include "harness/run/executor/auditor.h"
#include "harness/spec/script/reserved_keys.h"
#include "harness/spec/target/capabilities.h"
#include "harness/spec/target/client_abilities.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;

// The newer half, and an even sample of the older ones that moves with `offset`. The newest come first.
std::vector<std::string> newest_and_sample(const std::vector<std::string>& keys, std::size_t most,
                                           std::uint64_t offset) {
  const std::size_t newest = keys.size() <= most ? keys.size() : most / 2, older = keys.size() - newest;
  std::vector<std::string> chosen(keys.rbegin(), keys.rbegin() + static_cast<std::ptrdiff_t>(newest));
  for (std::size_t left = older == 0 ? 0 : most - newest; left > 0; --left)
    chosen.push_back(keys[(left * older / (most - newest) + offset) % older]);
  return chosen;
}

}  // namespace

std::vector<std::string> Auditor::choose_keys(std::size_t most, std::uint64_t bytes) {
  std::vector<std::string> keys = locked([&] { return newest_and_sample(check_.writes().keys(), most, ++samples_); });
  const std::set<std::string> registers(keys.begin(), keys.end());
  // Only the end of a run can afford to read the many keys of a transactional workload.
  for (std::string& key : newest_and_sample(run_.clients.other_keys(), most > 100 ? 9999 : most / 2, samples_)) {
    if (!registers.contains(key)) keys.push_back(std::move(key));
  }
  const checker::GroupKeys held = run_.clients.keys_under_test();
  std::size_t kept = 0;
  std::erase_if(keys, [&](const std::string& key) {
    const std::uint64_t size = run_.clients.value_bytes(key);
    if ((run_.target.groups && !held.contains(key)) || (size > bytes && kept >= 2)) return true;
    bytes -= std::min(bytes, size);
    ++kept;
    return false;
  });
  return keys;
}

std::vector<Auditor::Doubt> Auditor::read(const nemesis::Nodes& nodes, const std::vector<std::string>& keys,
                                          checker::Audit& audit, bool lists_members, const nemesis::Node& witness) {
  audit.process = run_.clients.auditor_process();
  audit.began = now();
  audit.replicas.clear();
  std::vector<std::future<checker::Replica>> responses;
  for (const nemesis::Node& node : nodes)
    responses.push_back(
        run_.clients.read_replica(node, node == witness ? std::vector{keys.front()} : keys, audit.is_local));
  for (auto& response : responses) {
    checker::Replica& replica = audit.replicas.emplace_back(response.get());
    replica.leads = run_.environment.cluster.leader() == replica.node;
    if (lists_members && run_.target.members && replica.error.empty())
      replica.members = membership_.members_listed_by(replica.node);
  }
  run_.environment.recorder.record(to_event(audit));
  return locked([&] { return check_.doubts(); });
}

// Many writes could free a stuck follower, so it sends few: one to show that the replicas are past the doubts, and one
// more for servers that learn of a commit only with the next entry.
std::vector<Auditor::Doubt> Auditor::inquire(Inquiry& inquiry, Duration limit, const std::function<bool()>& must_end) {
  checker::Audit& audit = inquiry.audit;
  const auto add_first = [&](const std::string& key) {
    std::erase(inquiry.keys, key);
    if (!key.empty()) inquiry.keys.insert(inquiry.keys.begin(), key);
  };
  for (const Doubt& doubt : inquiry.only) add_first(doubt.key);
  add_first(locked([&] { return newest_write_.key; }));
  const Time began = run_.now();
  if (audit.bound > 0s) audit.quiet_since = now();
  Duration marked = Duration::min();
  int markers = 0, rounds = 0;
  for (Duration pause = 5ms;; pause = std::min<Duration>(2 * pause, limit / 10)) {
    const Duration waited = run_.now() - began;
    std::vector<Doubt> doubts =
        read(inquiry.nodes, inquiry.keys, audit, audit.is_local || !audit.expected_members.empty());
    std::erase_if(doubts, [&](const Doubt& one) {
      const auto is_same = [&](const Doubt& other) {
        return std::tie(one.node, one.key, one.value) == std::tie(other.node, other.key, other.value);
      };
      return !inquiry.only.empty() && std::ranges::none_of(inquiry.only, is_same);
    });
    const auto has_failed = [](const checker::Replica& one) { return !one.error.empty() && one.error != not_leader; };
    const auto is_doubted = [&](const checker::Replica& one) {
      return inquiry.only.empty() || std::ranges::count(inquiry.only, one.node, &Doubt::node) > 0;
    };
    // Whether every node serves linearizable reads is for other checks to find out.
    const bool lacks_reads =
        (audit.is_local || waited < limit / 3) &&
        std::ranges::any_of(audit.replicas, [&](const auto& one) { return has_failed(one) && is_doubted(one); });
    // A doubt that came up late gets its whole bound as well.
    const bool may_be_proven = audit.bound > 0s && std::ranges::any_of(doubts, &Doubt::is_beyond_lag);
    if ((doubts.empty() && !lacks_reads) || must_end() || waited > (may_be_proven ? 3 * limit : limit)) return doubts;

    const auto needs_marker = [&](const Doubt& one) {
      return !one.is_beyond_lag && (one.since >= marked || (markers < 2 && now() - marked > 1s));
    };
    if (markers < 4 && run_.now() - began > limit / 200 && std::ranges::any_of(doubts, needs_marker)) {
      const Duration sent = now();
      if (const std::string key = write_own_keys(); !key.empty()) add_first(key), marked = sent, ++markers;
    }
    // If a server's every third read is stale, rounds of equal length would show the same wrong value each time.
    if (checker::Audit extra{.is_local = audit.is_local};
        ++rounds % 2 == 0 && !doubts.empty() && !doubts.front().key.empty())
      read(inquiry.nodes, {doubts.front().key}, extra, /*lists_members=*/false);
    run_.environment.scheduler.sleep(pause);
  }
}

// Writes the keys together, so that a server can batch them. Returns the first key, or nothing if a request failed.
// Some targets accept only the keys of their workload, so this gives up if no such write has ever succeeded.
std::string Auditor::write_own_keys(const std::vector<OwnKey>& keys) {
  constexpr std::int64_t most_keys = 256, most_failures = 20;
  constexpr std::uint64_t large_bytes = 8 << 10;
  if (own_failures_ == most_failures || !why_not_able(run_.target.client, "write", "").empty()) return "";
  const std::vector<nemesis::Node> members = run_.environment.cluster.members();
  const nemesis::Node at =
      run_.environment.cluster.leader().value_or(members.at(static_cast<std::size_t>(own_keys_) % members.size()));
  std::vector<script::Call> first_calls, second_calls;
  for (const OwnKey kind : keys) {
    const std::string name = fmt::format("{}{}", audit_key_prefix, own_keys_++ % most_keys);
    first_calls.push_back({.at = at,
                           .f = "write",
                           .key = run_.clients.keys_under_test().place(name),
                           .value = ++own_writes_,
                           .timeout = run_.service_bound / 10,
                           .bytes = kind == OwnKey::large ? std::min(large_bytes, max_value_bytes(run_.target)) : 0,
                           .recorded = false});
    if (kind == OwnKey::twice) second_calls.emplace_back(first_calls.back()).value = ++own_writes_;
    if (kind == OwnKey::deleted && can_delete(run_.target)) second_calls.emplace_back(first_calls.back()).value = {};
  }
  const auto all_succeed = [this](const std::vector<script::Call>& calls) {
    std::vector<std::future<checker::Event>> responses;
    for (const script::Call& call : calls) responses.push_back(run_.clients.send(call));
    std::size_t successes = 0;
    for (auto& response : responses) successes += response.get().type == checker::EventType::ok ? 1 : 0;
    own_failures_ = successes > 0 || own_failures_ < 0 ? -1 : own_failures_ + 1;
    return successes == calls.size();
  };
  return all_succeed(first_calls) && all_succeed(second_calls) ? first_calls.front().key : "";
}

}  // namespace ordeal::harness
