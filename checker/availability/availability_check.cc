#include "checker/availability/availability_check.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "checker/availability/adapter_backlog.h"
#include "checker/availability/key_outages.h"
#include "checker/availability/served.h"
#include "checker/availability/write_waits.h"
#include "checker/groups/topology.h"

namespace ordeal::checker {

struct AvailabilityCheck::State {
  LoadConditions conditions;
  ClusterHealth health;
  const std::chrono::nanoseconds starts_within;
  struct Start {
    std::optional<std::chrono::nanoseconds> began{};
    std::chrono::nanoseconds next_epoch{0};
  };
  std::map<std::string, Start> starting{};  // the nodes that have not served since they exited
  Topology topology{};
  std::optional<Group> role_under_test{};
  WriteWaits cluster{conditions, std::nullopt};
  std::map<std::string, WriteWaits> groups{};  // those with recent writes or an outage
  std::unordered_map<Process, WriteWaits*> open_writes{};
  KeyOutages keys{conditions.settled};
  AdapterBacklog backlog{};
  bool has_writes = false, failed_with_unknown_voters = false;

  void pass_time(std::chrono::nanoseconds time) {
    conditions.awake += std::clamp(time - conditions.time, {}, longest_silence);
    conditions.time = std::max(conditions.time, time);
    cluster.advance();
  }

  // Raft's guarantee covers a single majority. Groups that depend on each other need their leaders to be connected as
  // well, wherever those are, so nothing is demanded of them during a partial partition.
  std::optional<HealthyNodes> healthy_nodes(const Group* group) {
    const auto named = [&](const std::optional<LastingMajority>& majority,
                           const std::vector<std::string>& voters) -> std::optional<HealthyNodes> {
      if (!majority) return std::nullopt;
      return HealthyNodes{.names = health.names_of(*majority),
                          .since = majority->since,
                          .rejoined = health.rejoined(*majority, voters)};
    };
    if (topology.groups().empty()) return named(health.majority(), {});
    const std::vector<Quorum> quorums = topology.quorums_of(group);
    if (const Quorum& own = quorums.front(); quorums.size() == 1 && own.size == majority_size(own.nodes.size()))
      return named(health.majority_of(own.nodes), own.nodes);
    std::set<std::string> involved;
    for (const Quorum& quorum : quorums) involved.insert(quorum.nodes.begin(), quorum.nodes.end());
    for (const LastingMajority& island : health.islands({involved.begin(), involved.end()})) {
      const std::vector<std::string> names = health.names_of(island);
      if (std::ranges::all_of(quorums, [&](const Quorum& quorum) { return quorum.is_met_by(names); }))
        return HealthyNodes{names, island.since, /*is_one_majority=*/false};
    }
    return std::nullopt;
  }

  // `moved` names a group whose members or keys have changed.
  void update_health(const std::optional<std::string>& moved = std::nullopt) {
    for (auto& [name, waits] : groups) {
      waits.advance();
      waits.check_wait();
    }
    std::erase_if(groups, [](const auto& one) { return one.second.is_idle() && !one.second.outage(); });
    conditions.problems = health.problems();
    cluster.set_healthy(healthy_nodes(nullptr), /*has_other_members=*/false);
    for (auto& [name, waits] : groups) waits.set_healthy(healthy_nodes(topology.find(name)), name == moved);
  }

  // A role keeps its nodes while the membership changes, but only the voters count toward its quorum. If clients reach
  // it through another role, their requests may all end at a node that does not vote, so nothing is demanded then.
  void follow_voters(const Event& event) {
    const auto voters = affected_by(event).value_or(Affected()).voters;
    if (!role_under_test || !voters || voters->nodes.empty()) return;
    Group role = *role_under_test;
    const bool may_miss_voters = !role.serves_clients && voters->nodes.size() < role.members.size();
    role.members = voters->nodes;
    role.quorum = may_miss_voters ? role.members.size() + 1 : majority_size(role.members.size());
    topology.update(role);
  }

  void observe_harness(const Event& event) {
    cluster.check_wait();
    if (event.f == group_observation) {
      Group group = group_in(event.value);
      group.leader.clear();
      if (group.is_under_test && group.is_role && role_under_test) return;  // only its leader has changed
      if (group.is_under_test && group.is_role) role_under_test = group;
      if (const Group* known = topology.find(group.name); known != nullptr && *known == group) return;
      topology.update(group);
      update_health(group.name);
    } else if (health.observe(event)) {
      if (event.f == "exit") starting[event.value.text_at("node")] = {};
      follow_voters(event);
      begin_epoch();
      keys.end_streaks();
      conditions.backoff.observe(event);
    }
  }

  void begin_epoch() {
    ++conditions.epoch;
    conditions.epoch_times.push_back(conditions.time);
    update_health();
  }

  // A node that was started again is not up while it still refuses connections, for as long as a start may take.
  void follow_start(const Event& completion) {
    const auto found = starting.find(completion.node);
    if (found == starting.end() || !health.is_up(completion.node)) return;
    Start& start = found->second;
    start.began = start.began.value_or(completion.time);
    if (was_served(completion) || completion.time - *start.began > starts_within) return void(starting.erase(found));
    const auto says = [&](const char* word) { return completion.error.find(word) != std::string::npos; };
    if (!(says("refused") || says("Refused")) || completion.time < start.next_epoch) return;
    start.next_epoch = completion.time + std::chrono::milliseconds(500);
    cluster.check_wait();
    health.renew(completion.node);
    begin_epoch();
  }

  // A write stays with the group that held its key when it was invoked.
  WriteWaits& group_of(const Event& write) {
    if (const auto open = open_writes.extract(write.process)) return *open.mapped();
    const Group* holder = write.key ? topology.holder_of(*write.key) : nullptr;
    const std::string name = holder != nullptr ? holder->name : "";
    const auto [group, is_new] = groups.try_emplace(name, conditions, name);
    if (is_new) group->second.set_healthy(healthy_nodes(holder), /*has_other_members=*/false);
    if (write.type == EventType::invoke) open_writes[write.process] = &group->second;
    return group->second;
  }

  void observe_client(const Event& event) {
    backlog.observe(event);
    const bool is_write = !only_observes(event.f), is_completion = event.type != EventType::invoke;
    if (is_completion) follow_start(event);
    // The nodes that hold a key may be unknown, so a single key must be served only while all nodes are healthy.
    if (conditions.is_under_load && is_completion && health.problems().empty())
      keys.observe(event, is_write, was_served(event));
    if (!is_write) return;
    cluster.observe(event);
    if (!conditions.is_under_load) return;
    has_writes = true;
    failed_with_unknown_voters |= is_completion && !health.knows_voters() && !was_served(event);
    if (!topology.has_data_groups()) return;
    WriteWaits& group = group_of(event);
    group.advance();
    group.observe(event);
  }

  void for_each_longest_outage(const auto& visit) const {
    for (const auto& [name, waits] : groups) {
      if (waits.outage()) visit(*waits.outage());
    }
    if (cluster.outage()) visit(*cluster.outage());
    if (const auto outage = keys.longest()) visit(*outage);
  }

  Finding finding_of(const WriteOutage& outage) const {
    const std::string faults = outage.faults.empty()
                                   ? "no fault stopped a node or cut a link between nodes during the outage"
                                   : fmt::format("faults active during the outage: {}", fmt::join(outage.faults, ", "));
    Finding finding{"availability", Verdict::unavailable, outage.sentence, {faults}};
    if (!outage.last_error.empty()) finding.details.push_back("last error: " + outage.last_error);
    return backlog.qualify(std::move(finding), outage.from, outage.to);
  }

  Finding finding_of(const KeyOutage& outage) const {
    using Seconds = std::chrono::duration<double>;
    const std::string sentence = fmt::format(
        "no {} of key {} succeeded for {:.1f} s, from {:.3f} s to {:.3f} s, although no fault was active and other "
        "keys were served (last error: {}; the limit is {:.1f} s)",
        outage.of_writes ? "write" : "read", outage.key, Seconds(outage.length()).count(), Seconds(outage.from).count(),
        Seconds(outage.to).count(), outage.error, Seconds(conditions.within).count());
    if (outage.length() <= conditions.within) return {"availability", Verdict::valid, "", {sentence}};
    return backlog.qualify({"availability", Verdict::unavailable, sentence}, outage.from, outage.to);
  }
};

AvailabilityCheck::AvailabilityCheck(AvailabilityOptions options)
    : state_(new State{{options.within}, ClusterHealth(options.nodes), options.starts_within}) {
  state_->update_health();
}

AvailabilityCheck::~AvailabilityCheck() = default;

void AvailabilityCheck::begin(std::chrono::nanoseconds load_began) {
  state_->pass_time(load_began);
  state_->conditions.is_under_load = true;
  state_->cluster.restart_wait();
}

void AvailabilityCheck::end(std::chrono::nanoseconds load_ended) {
  if (!state_->conditions.is_under_load) return;
  state_->pass_time(load_ended);
  state_->update_health();
  state_->cluster.end_wait();
  state_->conditions.is_under_load = false;
}

void AvailabilityCheck::observe(const Event& event) {
  state_->pass_time(event.time);
  event.process == nemesis_process ? state_->observe_harness(event) : state_->observe_client(event);
}

NamedViolations AvailabilityCheck::anomalies() const {
  NamedViolations found;
  const auto add = [&](const auto& outage) {
    const Finding finding = state_->finding_of(outage);
    if (finding.verdict == Verdict::unavailable)
      found.push_back({"outage", finding.summary, Interval{outage.from, outage.to}});
  };
  state_->for_each_longest_outage(add);
  for (const auto& [from, outage] : state_->cluster.proven_outages()) {
    if (from != state_->cluster.outage()->from) add(outage);
  }
  return found;
}

Finding AvailabilityCheck::finding() const {
  const State& seen = *state_;
  Finding finding{.check = "availability"};
  seen.for_each_longest_outage([&](const auto& outage) {
    Finding other = seen.finding_of(outage);
    if (other.verdict > finding.verdict || finding.verdict == Verdict::valid) finding = std::move(other);
  });
  if (finding.verdict != Verdict::valid) return finding;
  if (!seen.has_writes) return skipped_finding(finding.check, "no client attempted a write under load");
  if (seen.cluster.is_mostly_unchecked()) finding.verdict = Verdict::not_exercised;
  finding.summary = seen.cluster.summary();
  if (const std::string& doubt = seen.cluster.doubt(); !doubt.empty())
    return {finding.check, Verdict::not_exercised,
            doubt + "; TCP's backoff after an earlier partition may explain that"};
  if (seen.failed_with_unknown_voters && !seen.health.knows_voters())
    finding.not_checked.emplace_back(
        "outages were not checked after an unfinished membership change or an action that could not be undone");
  return finding;
}

}  // namespace ordeal::checker
