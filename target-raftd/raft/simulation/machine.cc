#include "target-raftd/raft/simulation/machine.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "target-raftd/raft/describe.h"
#include "target-raftd/raft/simulation/require.h"

namespace raftd::simulation {

Machine::Machine(World& world, Network& network, Invariants& invariants, raft::NodeId id, raft::Configuration bootstrap)
    : world_(world),
      network_(network),
      invariants_(invariants),
      id_(id),
      bootstrap_(std::move(bootstrap)),
      own_{.disk = Disk(bootstrap_)},
      clock_(world) {
  invariants_.watch(id_, own_.disk);
}

raft::Config Machine::config() {
  const Options& options = world_.options;
  return {.id = id_,
          .random_seed = world_.dice.below(1 << 30),
          .heartbeat_ticks = options.heartbeat_ticks,
          .election_timeout_ticks = options.election_timeout_ticks,
          .max_batch_bytes = options.max_batch_bytes,
          .max_inflight = options.max_inflight,
          .snapshot_chunk_bytes = options.snapshot_chunk_bytes,
          .promotion_lag = options.promotion_lag,
          .pre_vote = options.pre_vote,
          .check_quorum = options.check_quorum,
          .lease = Clock::lease(options)};
}

void Machine::start() {
  ++starts_;
  clock_.restart();
  const raft::Persisted found = storage().recover();
  restore(found.snapshot);
  judge().started(id_, found, store_);
  if (world_.events)
    events_ = raft::EventReporter([this](const std::string& line) { world_.events(fmt::format("{} {}", id_, line)); });
  events_.started(found, store_.state_hash());
  raft_.emplace(config(), found);
  events_.recovered(*raft_);
  tick();
}

void Machine::crash() {
  if (!up()) {
    return;
  }
  raft_.reset();
  role_ = raft::Role::follower;
  ticks_handing_over_ = 0;
  lease_watch_ = {};
  log_losses_ = 0;
  store_ = kv::Store();
  applied_ = 0;
  take_is_planned_ = duties_are_planned_ = making_snapshot_ = false;
  paused_until_ = 0;
  disk_fails_ = {};
  duties_.clear();
  writes_.clear();
  reads_.clear();
  world_.statistics.torn_batches += storage().crash(world_.dice) ? 1 : 0;
  judge().stopped(id_);
}

void Machine::mistype_folder() {
  crash();
  mistyped_ = std::make_unique<Mistyped>(bootstrap_, id_);
  start();
}

void Machine::correct_folder() {
  crash();
  mistyped_.reset();
  if (!lost_) {
    start();
  }
}

bool Machine::restore_copy(raft::Index up_to) {
  return storage().restore_copy(up_to);
}

// What a Hello of `other` does in a real daemon: it is refused, or this machine has now met `other`.
bool Machine::meets(const Machine& other) {
  raft::Acquaintances& known = folder().acquaintances;
  if (known.lost_its_folder(other.id_, other.folder().acquaintances.incarnation())) {
    return false;
  }
  known.hear(other.id_, other.folder().acquaintances.incarnation());
  return true;
}

void Machine::give_up() {
  if (up()) {
    crash();
    ++world_.statistics.gave_up;
    if (world_.trace) {
      world_.trace(fmt::format("{} learns that it lost its data directory, and exits", id_));
    }
  }
}

void Machine::lose_disk() {
  crash();
  lost_ = true;
}

void Machine::after(Time delay, std::function<void()> event) {
  world_.timeline.after(delay, [this, start = starts_, event = std::move(event)] {
    if (!up() || start != starts_) {
      return;
    }
    if (paused_until_ > world_.timeline.now()) {
      // What waited for the machine comes in no particular order. The pause may also end earlier than planned.
      const Time left = paused_until_ - world_.timeline.now();
      after(std::min(left, 2 * tick_length) + world_.dice.below(tick_length / 4), event);
    } else {
      event();
    }
  });
}

void Machine::tick() {
  after(clock_.until_next_tick(), [this] {
    raft_->tick();
    lease_watch_.tick();
    const bool handing_over = raft_->status().handing_over_to.has_value();
    ticks_handing_over_ = handing_over ? ticks_handing_over_ + 1 : 0;
    require(ticks_handing_over_ <= 2 * world_.options.election_timeout_ticks, "Transfer Is Given Up",
            "server {} has been handing over for {} ticks", id_, ticks_handing_over_);
    changed();
    tick();
  });
}

void Machine::receive(const raft::Envelope& envelope) {
  after(0, [this, envelope] {
    raft_->step(envelope);
    lease_watch_.received(envelope, raft_->status());
    changed();
  });
}

raft::Proposal Machine::write(const kv::Command& command, WriteDone done) {
  const bool handing_over = raft_->status().handing_over_to.has_value();
  const raft::Proposal proposal = raft_->propose(kv::encode(command));
  const auto* accepted = std::get_if<raft::Accepted>(&proposal);
  judge().proposed(id_, handing_over, accepted != nullptr);
  if (accepted != nullptr) {
    writes_[accepted->position.index] = {accepted->position.term, std::move(done)};
    changed();
  }
  return proposal;
}

void Machine::read(raft::ReadId id, raft::ReadMode mode, ReadDone done) {
  reads_[id] = {std::nullopt, std::move(done), judge().committed(), mode == raft::ReadMode::lease};
  raft_->read(id, mode);
  changed();
}

std::variant<raft::Accepted, raft::ChangeRefusal> Machine::change(const raft::MembershipChange& change) {
  const auto outcome = raft_->change(change);
  changed();
  return outcome;
}

std::optional<raft::TransferRefusal> Machine::transfer(raft::NodeId server) {
  const auto refusal = raft_->transfer(server);
  changed();
  return refusal;
}

// The shell of a real daemon may take the effects after each input or after several; so this one does both.
void Machine::changed() {
  if (take_is_planned_) {
    return;
  }
  if (!world_.dice.chance(world_.options.joined_inputs)) {
    take();
    return;
  }
  take_is_planned_ = true;
  after(world_.dice.between(1, tick_length / 2), [this] {
    take_is_planned_ = false;
    take();
  });
}

void Machine::take() {
  raft::Effects effects = raft_->take_effects(clock_.now());
  trace_effects(effects);
  events_.took(*raft_, effects);
  judge().stepped(id_, *raft_, effects);
  if (world_.options.lease) lease_watch_.check(id_, effects, world_.options.election_timeout_ticks);
  const raft::Status status = raft_->status();
  require(status.log_losses == 0 || world_.statistics.old_copies > 0, "Acknowledged Is Kept",
          "server {} believes that server {} lost entries", id_, status.log_loss.server);
  world_.statistics.log_losses += status.log_losses - std::exchange(log_losses_, status.log_losses);
  const raft::Role before = std::exchange(role_, status.role);
  if (role_ != before && role_ != raft::Role::follower) {
    network_.remind(id_);
  }
  if (effects.empty()) {
    return;
  }
  Duties duties{.install = effects.install,
                .committed = std::move(effects.committed),
                .ready_reads = std::move(effects.ready_reads),
                .refused_reads = std::move(effects.refused_reads)};
  const bool must_write = effects.hard_state || effects.install || !effects.entries.empty();
  const bool must_wait = duties.install || world_.dice.chance(world_.options.after_disk);
  const std::uint64_t batch = storage().write(std::move(effects), world_.timeline.now(),
                                              must_write ? world_.dice.between(1, world_.options.disk) : 0);
  events_.writes(batch);
  duties.batch = must_wait ? batch : 0;
  send(storage().take_messages_at_once());
  plan_disk();
  plan_duties(std::move(duties));
}

void Machine::trace_effects(const raft::Effects& effects) {
  if (!world_.trace) {
    return;
  }
  const raft::Status status = raft_->status();
  if (effects.hard_state || status.role != role_) {
    world_.trace(fmt::format("{} is {}, term {}", id_, raft::describe(status.role), status.term));
  }
  if (effects.install) {
    world_.trace(fmt::format("{} installs {}", id_, raft::describe(effects.install->meta.position)));
  }
  if (!effects.entries.empty()) {
    const raft::Entry& last = effects.entries.back();
    world_.trace(fmt::format("{} stores {}..{}", id_, effects.entries.front().index,
                             raft::describe(raft::LogPosition{last.term, last.index})));
  }
  for (const raft::Entry& entry : effects.entries) {
    if (entry.kind == raft::EntryKind::configuration) {
      world_.trace(fmt::format("{} uses the configuration {}", id_,
                               raft::describe(raft::decode_configuration(entry.command).value())));
    }
  }
  if (!effects.committed.empty()) {
    world_.trace(fmt::format("{} commits up to {}", id_, effects.committed.back().index));
  }
}

void Machine::send(const std::vector<raft::Envelope>& messages) {
  for (const raft::Envelope& envelope : messages) {
    judge().sent(id_, envelope);
    network_.send(id_, envelope);
  }
}

void Machine::plan_disk() {
  if (const Disk::Batch* batch = storage().first_unplanned()) {
    const Time now = world_.timeline.now();
    after(batch->done_at > now ? batch->done_at - now : 0, [this] { disk_done(); });
  }
}

void Machine::disk_done() {
  if (const auto stop = std::exchange(disk_fails_, {})) {
    stop();
    return;
  }
  const raft::Effects effects = storage().finish_first();
  events_.written(storage().last_finished());
  send(effects.messages);
  send(storage().take_messages_at_once());
  plan_disk();
  if (!effects.entries.empty()) {
    raft_->durable({effects.entries.back().term, effects.entries.back().index});
    changed();
  } else if (effects.install) {
    raft_->durable(effects.install->meta.position);
    changed();
  }
  perform_duties();
}

}  // namespace raftd::simulation
