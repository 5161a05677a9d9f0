// The faults of generated steps.

#include <array>

#include "harness/spec/generate/model/cluster_model.h"

namespace ordeal::harness::generate {

using namespace std::chrono_literals;

Absence ClusterModel::fail(const Names& nodes, Failure failure) {
  using nemesis::DiskCall;
  // If all nodes fail, a partition separates them from each other, and a single node from its clients.
  Names others = without(with_non_voters(voters), nodes);
  if (others.empty()) others = nodes.size() > 1 ? nodes : Names{std::string(nemesis::clients_name)};
  const bool cuts = failure == Failure::partition || failure == Failure::one_way_partition;
  if (cuts && others.front() == nemesis::clients_name && !capabilities.can(Capability::cut_off_clients))
    failure = Failure::pause;
  switch (failure) {
    case Failure::kill:
      return {nodes, inject(nemesis::Kill{}, nodes), Activity::restart};
    case Failure::stop:
      return {nodes, inject(nemesis::Stop{}, nodes), Activity::restart};
    case Failure::power_failure:
      return {nodes, fail_power(nodes, /*torn=*/one_in(2)), Activity::restart};
    case Failure::disk_error: {
      if (one_in(3) && capabilities.can({nemesis::DiskFullSpec{}})) return {nodes, inject(nemesis::DiskFull{}, nodes)};
      const DiskCall call =
          random.one_of(std::array{DiskCall::write, DiskCall::write, DiskCall::fsync, DiskCall::rename});
      return {nodes, inject(nemesis::IoError{.selector = {}, .call = call}, nodes)};
    }
    case Failure::pause:
      return {nodes, inject(nemesis::Pause{}, nodes)};
    case Failure::one_way_partition:
      return {nodes, one_in(2) ? drop(nodes, others) : drop(others, nodes)};
    case Failure::partition:
      break;
  }
  return {nodes, cut(nodes, others)};
}

// An open connection outlasts a short partition, and then delivers the entries that were to be missed.
Heal ClusterModel::reset_connections(const Names& nodes) {
  const Names others = without(with_non_voters(voters), nodes);
  if (nodes.empty() || others.empty() || !capabilities.can({nemesis::PacketsSpec{}})) return {};
  nemesis::Packets reset{.kind = nemesis::PacketKind::reset};
  reset.settings.period = 1ms;
  const Heal fault = inject(reset, script::Links{nodes, others, /*both_ways=*/true});
  wait(timeouts(25), timeouts(35));  // until a heartbeat has used each connection
  return fault;
}

void ClusterModel::take_out(const Names& nodes) {
  const Failure failure = random.one_of(profile.failures);
  const bool is_partial = failure == Failure::disk_error || failure == Failure::one_way_partition;
  absences.push_back(fail(nodes, is_partial ? Failure::partition : failure));
  maybe_change_clocks(nodes);
  suspect = nodes.front();
}

// A script without restarts partitions the nodes instead.
Heal ClusterModel::crash(const Names& nodes) {
  if (profile.has_disk_faults && !one_in(4)) return fail(nodes, Failure::power_failure).fault;
  return fail(nodes, profile.has(Failure::kill) ? Failure::kill : Failure::partition).fault;
}

// Widens the windows within an activity, and lets messages outlive the term in which they were sent.
void ClusterModel::degrade(const std::string& subject) {
  if (profile.degradations.empty() || (degradations.empty() ? one_in(4) : !one_in(4))) return;
  const Degradation kind = random.one_of(profile.degradations);
  if (kind == Degradation::starvation) return degradations.push_back(inject(nemesis::Starve{}, {subject}));
  if (kind == Degradation::slow_disk) {
    const milliseconds added(log_uniform(random, 16, 256));
    lag = std::max(lag, added);
    const bool all_are_slow = added < timeouts(50) && one_in(2);
    return degradations.push_back(inject(nemesis::SlowDisk{{}, added}, all_are_slow ? members() : Names{subject}));
  }
  if (members().size() < 2) return;
  const script::Links links = links_around(subject);
  if (kind == Degradation::broken_link) return degradations.push_back(drop(links.from, links.to));
  if (kind == Degradation::unreliable_link) {
    using enum nemesis::PacketKind;
    nemesis::Packets packets{.kind = random.one_of(std::array{loss, duplicate, reorder, reset, reset, rate})};
    if (packets.kind == reset) packets.settings.period = milliseconds(log_uniform(random, 2, 500));
    if (packets.kind == rate) packets.settings.kbit = static_cast<int>(log_uniform(random, 128, 16'384));
    return degradations.push_back(inject(packets, links));
  }
  const bool reorders = kind == Degradation::reordering;
  const milliseconds added = timeouts(static_cast<int>(log_uniform(random, reorders ? 100 : 20, 320)));
  lag = std::max(lag, added);
  degradations.push_back(delay(links.from, links.to, added, reorders));
}

script::Links ClusterModel::links_around(const std::string& subject) {
  const Names others = without(members(), {leader});
  const std::string follower = subject == leader ? random.one_of(others) : subject;
  const Names peers = without(members(), {follower});
  return random.one_of(std::array<script::Links, 6>{{{{leader}, {follower}},
                                                     {{follower}, {leader}},
                                                     {peers, {follower}},
                                                     {{follower}, peers},
                                                     {others, {leader}},
                                                     {members(), others}}});
}

// Most jumps go backwards, which extends a lease that is measured by the wall clock.
// Only wall clocks, because a correct lease may rely on the rate of the monotonic clock.
void ClusterModel::maybe_change_clocks(const Names& nodes) {
  if (!profile.has_clock_faults || one_in(6)) return;
  using enum nemesis::ClockKind;
  nemesis::ClockChange change{.selector = {},
                              .kind = random.one_of(std::array{jump, jump, jump, drift, strobe, freeze})};
  if (change.kind == jump || change.kind == strobe) change.by = milliseconds(log_uniform(random, 128, 1 << 18));
  if (change.kind == jump && !one_in(4)) change.by = -change.by;
  if (change.kind == strobe) change.period = milliseconds(log_uniform(random, 4, 512));
  if (change.kind == drift) change.rate_ppm = static_cast<std::int64_t>(10'000 * log_uniform(random, 10, 400));
  degradations.push_back(inject(change, nodes));
}

// The other steps name only members of the group under test. This fault lasts until the end of the episode.
void ClusterModel::fail_other_role() {
  using enum nemesis::NodeChoice;
  std::vector<Role> others = target.roles;
  std::erase_if(others, [this](const Role& role) { return role.name == target.group; });
  if (others.empty()) return;
  const Role& role = random.one_of(others);
  const nemesis::Selector nodes{
      random.one_of(std::array{one, one, role.leader ? nemesis::NodeChoice::leader : majority, all}), {}, role.name};
  const auto program = target.programs.contains(role.name) ? std::optional(role.name) : std::nullopt;
  const Failure failure = random.one_of(profile.failures);
  nemesis::Fault fault = nemesis::Partition{.isolate = nodes};
  if (failure == Failure::pause) fault = nemesis::Pause{nodes, program};
  if (failure == Failure::kill) fault = nemesis::Kill{nodes, program};
  if (failure == Failure::power_failure && role.stores) fault = nemesis::PowerFailure{.selector = nodes};
  degradations.push_back(inject(fault, Names()));
}

// The others must serve while a crashed node stays down, which a quick restart would hide. A node that keeps its data
// in memory gets no other crash. It stays down, or is replaced by a new server.
void ClusterModel::maybe_lose_node() {
  const bool restarts = capabilities.can({nemesis::KillSpec{}});
  const bool may_kill = restarts ? profile.has(Failure::kill) : capabilities.can({nemesis::KillSpec{.restart = false}});
  const bool is_settled = absences.empty() && degradations.empty() && attempts.empty() && !has_new_member;
  if (!may_kill || !is_settled || largest_minority() == 0 || !one_in(restarts ? 6 : 2)) return;
  await_leader();
  const std::string lost = restarts || !one_in(4) ? leader : random.one_of(followers());
  absences.push_back({{lost}, inject(nemesis::Kill{.selector = {}, .restart = restarts}, {lost})});
  await_leader();
  commit();
  const bool replaces = !restarts && capabilities.can(nemesis::Ability::members) && !one_in(3);
  if (!restarts && !replaces) return;
  if (replaces) complete(Change::remove, lost);
  heal_everything();
  if (replaces) complete(Change::add, lost);
  if (!learners.empty()) complete(Change::promote, lost);
  await_leader();
  require_catch_up();
}

void ClusterModel::heal_everything() {
  Heal all;
  for (const Heal& fault : std::exchange(degradations, {})) all.names = joined(all.names, fault.names);
  random.shuffle(absences);
  for (const Absence& absence : std::exchange(absences, {})) all.names = joined(all.names, absence.fault.names);
  heal(all);
  lag = 0ms;
}

bool ClusterModel::chooses_corruption() {
  const bool is_offered = capabilities.can(Capability::detect_corruption) &&
                          capabilities.can({nemesis::CorruptFileSpec{.kinds = {nemesis::CorruptKind::wipe}}});
  return is_offered && profile.has_disk_faults && largest_minority() > 0 && !one_in(3);
}

// Only one node of a bare majority survives, and one of its files is corrupted. That node may never start again, so no
// episode can follow.
void ClusterModel::corrupt_bare_majority() {
  const auto [behind, loyal] = split(shuffled(followers()), largest_minority());
  const auto [survivor, others] = split(joined(loyal, {leader}), 1);
  const Heal partition = fail(behind, Failure::partition).fault;
  invoke(leader, Op::write, fresh_key());
  // Damage at the end of a file would look like a torn write.
  add(script::Bulk{.at = leader, .count = 3, .first_key = 2'000'000, .bytes = max_value_bytes(target)});
  invoke(leader, Op::write, fresh_key());
  // In this order, because no file is corrupted unless a leader confirms who the voters are.
  const Heal corruption = inject(nemesis::CorruptFile{}, survivor), crash = kill(others);
  heal({partition, corruption});
  invoke(await_election(others, 500ms + timeouts(400)), Op::write);
  heal(crash);
  await_leader();
}

Heal ClusterModel::some_action(const std::string& node) {
  const std::uint64_t position = profile.action ? *profile.action : random.below(target.actions.size());
  const auto& [action, declared] = *std::next(target.actions.begin(), static_cast<std::ptrdiff_t>(position));
  return add_named('f', {.fault = nemesis::NamedAction{{}, action},
                         .nodes = declared.role.empty() ? Names{node} : Names(),
                         .seed = declared.points ? random.next_seed() : 0});
}

void ClusterModel::start_action(const std::string& node) {
  send(leader, Op::write, fresh_key());
  degradations.push_back(some_action(node));
}

}  // namespace ordeal::harness::generate
