// The faults of generated steps.

#include <array>

#include "harness/spec/generate/episodes/generator.h"

namespace ordeal::harness::generate {

using namespace std::chrono_literals;

Generator::Absence Generator::fail(const Names& nodes, Failure failure) {
  using nemesis::DiskCall;
  // If all nodes fail, a partition separates them from each other, and a single node from its clients.
  Names others = without(with_non_voters(voters_), nodes);
  if (others.empty()) others = nodes.size() > 1 ? nodes : Names{std::string(nemesis::clients_name)};
  const bool cuts = failure == Failure::partition || failure == Failure::one_way_partition;
  if (cuts && others.front() == nemesis::clients_name && !capabilities_.can(Capability::cut_off_clients))
    failure = Failure::pause;
  switch (failure) {
    case Failure::kill:
      return {nodes, inject(nemesis::Kill{}, nodes), Activity::restart};
    case Failure::stop:
      return {nodes, inject(nemesis::Stop{}, nodes), Activity::restart};
    case Failure::power_failure:
      return {nodes, fail_power(nodes, /*torn=*/one_in(2)), Activity::restart};
    case Failure::disk_error: {
      if (one_in(3) && capabilities_.can({nemesis::DiskFullSpec{}})) return {nodes, inject(nemesis::DiskFull{}, nodes)};
      const DiskCall call =
          random_.one_of(std::array{DiskCall::write, DiskCall::write, DiskCall::fsync, DiskCall::rename});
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
Heal Generator::reset_connections(const Names& nodes) {
  const Names others = without(with_non_voters(voters_), nodes);
  if (nodes.empty() || others.empty() || !capabilities_.can({nemesis::PacketsSpec{}})) return {};
  nemesis::Packets reset{.kind = nemesis::PacketKind::reset};
  reset.settings.period = 1ms;
  const Heal fault = inject(reset, script::Links{nodes, others, /*both_ways=*/true});
  wait(timeouts(25), timeouts(35));  // until a heartbeat has used each connection
  return fault;
}

void Generator::take_out(const Names& nodes) {
  const Failure failure = random_.one_of(profile_.failures);
  const bool is_partial = failure == Failure::disk_error || failure == Failure::one_way_partition;
  absences_.push_back(fail(nodes, is_partial ? Failure::partition : failure));
  maybe_change_clocks(nodes);
  suspect_ = nodes.front();
}

// A script without restarts partitions the nodes instead.
Heal Generator::crash(const Names& nodes) {
  if (profile_.has_disk_faults && !one_in(4)) return fail(nodes, Failure::power_failure).fault;
  return fail(nodes, profile_.has(Failure::kill) ? Failure::kill : Failure::partition).fault;
}

// Widens the windows within an activity, and lets messages outlive the term in which they were sent.
void Generator::degrade(const std::string& subject) {
  if (profile_.is_swept || (degradations_.empty() ? one_in(4) : !one_in(4))) return;
  const Degradation kind = random_.one_of(profile_.degradations);
  if (kind == Degradation::starvation) return degradations_.push_back(inject(nemesis::Starve{}, {subject}));
  if (kind == Degradation::slow_disk) {
    const milliseconds lag(log_uniform(random_, 16, 256));
    lag_ = std::max(lag_, lag);
    const bool all_are_slow = lag < timeouts(50) && one_in(2);
    return degradations_.push_back(inject(nemesis::SlowDisk{{}, lag}, all_are_slow ? members() : Names{subject}));
  }
  if (members().size() < 2) return;
  const script::Links links = links_around(subject);
  if (kind == Degradation::broken_link) return degradations_.push_back(drop(links.from, links.to));
  if (kind == Degradation::unreliable_link) {
    using enum nemesis::PacketKind;
    nemesis::Packets packets{.kind = random_.one_of(std::array{loss, duplicate, reorder, reset, reset, rate})};
    if (packets.kind == reset) packets.settings.period = milliseconds(log_uniform(random_, 2, 500));
    if (packets.kind == rate) packets.settings.kbit = static_cast<int>(log_uniform(random_, 128, 16'384));
    return degradations_.push_back(inject(packets, links));
  }
  const bool reorders = kind == Degradation::reordering;
  const milliseconds lag = timeouts(static_cast<int>(log_uniform(random_, reorders ? 100 : 20, 320)));
  lag_ = std::max(lag_, lag);
  degradations_.push_back(delay(links.from, links.to, lag, reorders));
}

script::Links Generator::links_around(const std::string& subject) {
  const Names others = without(members(), {leader_});
  const std::string follower = subject == leader_ ? random_.one_of(others) : subject;
  const Names peers = without(members(), {follower});
  return random_.one_of(std::array<script::Links, 6>{{{{leader_}, {follower}},
                                                      {{follower}, {leader_}},
                                                      {peers, {follower}},
                                                      {{follower}, peers},
                                                      {others, {leader_}},
                                                      {members(), others}}});
}

// Most jumps go backwards, which extends a lease that is measured by the wall clock.
// Only wall clocks, because a correct lease may rely on the rate of the monotonic clock.
void Generator::maybe_change_clocks(const Names& nodes) {
  if (!profile_.has_clock_faults || one_in(6)) return;
  using enum nemesis::ClockKind;
  nemesis::ClockChange change{.selector = {},
                              .kind = random_.one_of(std::array{jump, jump, jump, drift, strobe, freeze})};
  if (change.kind == jump || change.kind == strobe) change.by = milliseconds(log_uniform(random_, 128, 1 << 18));
  if (change.kind == jump && !one_in(4)) change.by = -change.by;
  if (change.kind == strobe) change.period = milliseconds(log_uniform(random_, 4, 512));
  if (change.kind == drift) change.rate_ppm = static_cast<std::int64_t>(10'000 * log_uniform(random_, 10, 400));
  degradations_.push_back(inject(change, nodes));
}

// The other steps name only members of the group under test. This fault lasts until the end of the episode.
void Generator::fail_other_role() {
  using enum nemesis::NodeChoice;
  std::vector<Role> others = target_.roles;
  std::erase_if(others, [this](const Role& role) { return role.name == target_.group; });
  if (others.empty()) return;
  const Role& role = random_.one_of(others);
  const nemesis::Selector nodes{
      random_.one_of(std::array{one, one, role.leader ? leader : majority, all}), {}, role.name};
  const auto program = target_.programs.contains(role.name) ? std::optional(role.name) : std::nullopt;
  const Failure failure = random_.one_of(profile_.failures);
  nemesis::Fault fault = nemesis::Partition{.isolate = nodes};
  if (failure == Failure::pause) fault = nemesis::Pause{nodes, program};
  if (failure == Failure::kill) fault = nemesis::Kill{nodes, program};
  if (failure == Failure::power_failure && role.stores) fault = nemesis::PowerFailure{.selector = nodes};
  degradations_.push_back(inject(fault, Names()));
}

void Generator::heal_everything() {
  Heal all;
  for (const Heal& fault : std::exchange(degradations_, {})) all.names = joined(all.names, fault.names);
  random_.shuffle(absences_);
  for (const Absence& absence : std::exchange(absences_, {})) all.names = joined(all.names, absence.fault.names);
  heal(all);
  lag_ = 0ms;
}

// Only one node of a bare majority survives, and one of its files is corrupted. That node may never start again, so no
// episode can follow.
void Generator::corrupt_bare_majority() {
  const bool is_offered = capabilities_.can(Capability::detect_corruption) &&
                          capabilities_.can({nemesis::CorruptFileSpec{.kinds = {nemesis::CorruptKind::wipe}}});
  if (!is_offered || !profile_.has_disk_faults || largest_minority() == 0 || one_in(3)) return;
  if (is_mostly_idle()) switch_load(false);
  if (profile_.tests_storage && capabilities_.can({nemesis::StopSpec{}}) && !one_in(3)) {
    heal(fail(voters_, Failure::stop).fault);  // Some files are written only at a shutdown.
    await_leader();
    commit();
  }
  const auto [behind, loyal] = split(shuffled(followers()), largest_minority());
  const auto [survivor, others] = split(joined(loyal, {leader_}), 1);
  const Heal partition = fail(behind, Failure::partition).fault;
  invoke(leader_, Op::write, fresh_key());
  // Damage at the end of a file would look like a torn write.
  add(script::Bulk{.at = leader_, .count = 3, .first_key = 2'000'000, .bytes = max_value_bytes(target_)});
  invoke(leader_, Op::write, fresh_key());
  // In this order, because no file is corrupted unless a leader confirms who the voters are.
  const Heal corruption = inject(nemesis::CorruptFile{}, survivor), crash = kill(others);
  heal({partition, corruption});
  invoke(await_election(others, 500ms + timeouts(400)), Op::write);
  heal(crash);
  await_leader();
  if (profile_.tests_storage) stay_idle();
}

// Periodic tasks, such as garbage collection, act on what a node has recovered only after some time.
void Generator::stay_idle() {
  switch_load(false);
  wait(timeouts(800), timeouts(1000));
  switch_load(true);
  await_leader();
  commit();
}

}  // namespace ordeal::harness::generate
