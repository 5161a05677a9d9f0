// The steps `backup`, `restore`, `recover` and `move`.
//
// A restore takes the state back in time, which no linearizable history does. So the step checks the restored values
// against the writes itself (write_log.h), and then records each of them as a write. From there on, the usual checks
// apply again:
//
//   write x 1: ok    backup    write x 2: ok    restore: x holds 1    recorded as write x 1: ok    read x: 1

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "checker/status/status_check.h"
#include "harness/record/events/run_events.h"
#include "harness/run/executor/executor.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

// Healing such a fault needs no cluster. It must also wait, or the survivor would catch up before the quorum is lost.
bool causes_absence(const nemesis::Fault& fault) {
  using enum nemesis::Effect;
  const nemesis::Effect effect = nemesis::effect_of(fault);
  return effect == down || effect == frozen || effect == cut_off;
}

}  // namespace

StepOutcome Executor::execute(const script::Backup& step) {
  const nemesis::Node at = node(step.at);
  if (run_.faults.damaged().contains(at)) return {StepEnd::missed, "a fault has corrupted the files of " + at};
  const Duration began = run_.environment.recorder.now();
  const nemesis::Reply reply = run_.environment.control.back_up(at);
  if (!reply.accepted) return {StepEnd::missed, reply.said};
  backup_ = {.from = run_.target.backup->may_lag ? Duration::min() : began,
             .to = run_.environment.recorder.now(),
             .from_words = fmt::format("the backup at {} began", at),
             .to_words = fmt::format("the backup at {} had ended", at)};
  return passed("saved in " + duration_text(backup_->to - began));
}

StepOutcome Executor::execute(const script::Rebuild& step) {
  const nemesis::Node survivor = step.from_backup ? "" : node(step.survivor);
  if (step.from_backup && !backup_) return {StepEnd::missed, "no backup step has succeeded"};
  if (!step.from_backup && (!membership_.voters().contains(survivor) || run_.faults.damaged().contains(survivor) ||
                            membership_.undecided().contains(survivor)))
    return {StepEnd::missed, survivor + " is not known to be a voter with intact files"};
  StepOutcome outcome = rebuild(survivor);
  using enum StepFailure;
  if (outcome.end == StepEnd::unavailable) outcome.failure = step.from_backup ? restore_fails : recover_fails;
  if (!step.from_backup && outcome.end == StepEnd::violated)
    outcome.failure = outcome.failure == restore_changes_state ? recover_changes_state : recover_leaves_other_members;
  return outcome;
}

StepOutcome Executor::rebuild(const nemesis::Node& survivor) {
  const WriteLog::Source source = shut_down(survivor);
  run_.environment.recorder.record(harness_event(checker::cluster_rebuilt, {{"is_complete", false}}));
  nemesis::Reply reply = run_.environment.control.rebuild(survivor);
  if (!reply.accepted) return {StepEnd::unavailable, reply.said};

  std::optional<nemesis::Node> leader;
  const auto await_service = [&] {
    return run_.poll(run_.script.settings.recovery_within, [&] {
      leader = service_.accepts_writes() ? run_.find_leader().value_or(run_.environment.cluster.nodes().front()) : "";
      return Observation{.holds = !leader->empty()};
    });
  };
  const StepOutcome stalled{StepEnd::unavailable, "the new cluster accepted no write within " +
                                                      duration_text(run_.script.settings.recovery_within)};
  if (await_service().holds != true) return stalled;
  reply = run_.environment.control.finish_rebuild(survivor, *leader);
  if (!reply.accepted) return {StepEnd::unavailable, "an `after-start` request failed: " + reply.said};
  if (await_service().holds != true) return stalled;
  run_.environment.recorder.record(harness_event(checker::cluster_rebuilt, {{"is_complete", true}}));
  membership_.set_voters(run_.all_nodes());
  return check_rebuilt(source, *leader);
}

// Ends all requests and faults, and leaves every node stopped. Returns what is known about the data that remains.
WriteLog::Source Executor::shut_down(const nemesis::Node& survivor) {
  run_.faults.heal_all([](const nemesis::Fault& fault) { return !causes_absence(fault); });
  std::exchange(stop_bulk_, {}).request_stop();
  for (const auto& [name, response] : requests_) response.wait();
  for (const auto& result : bulk_results_) result.wait();

  RegisterValues held;
  if (!survivor.empty() && why_not_able(run_.target.client, "read", "local").empty()) {
    const LocalReads reads = run_.clients.read_locally({survivor});
    const std::vector<Outcome>& outcomes = reads.outcomes.at(survivor);
    for (std::size_t i = 0; i < outcomes.size() && outcomes[i].type == checker::EventType::ok; ++i)
      held[reads.keys[i]] = outcomes[i].value;
  }
  membership_.forget();
  saved_.reset();
  named_faults_.clear();
  // After a crash, a correct server may not know that the last entries which it has applied are committed.
  if (!run_.environment.control.shut_down(survivor)) held.clear();
  run_.faults.heal_active();
  if (survivor.empty()) return *backup_;
  return {.from = run_.clients.writes().earliest_moment(held),
          .from_words = fmt::format("the newest write that {} had applied began", survivor),
          .has_uncommitted_writes = true};
}

StepOutcome Executor::check_rebuilt(const WriteLog::Source& source, const nemesis::Node& leader) {
  const std::vector<StepKey> keys = run_.clients.keys().all();
  RegisterValues values;
  if (const Observation read = read_unrecorded(leader, keys, values); read.holds != true)
    return {StepEnd::unavailable, read.seen};
  const std::optional<std::string> contradiction = run_.clients.writes().contradiction(values, source);
  for (const auto& [key, value] : values) run_.clients.record_write(leader, key, value);
  if (contradiction)
    return {.end = StepEnd::violated, .detail = *contradiction, .failure = StepFailure::restore_changes_state};
  read_keys(run_.all_nodes(), sample_keys(keys, 32));  // the checker then sees a node with another state

  const std::string declared = membership_.settled_members();
  const Observation members = run_.poll(run_.script.settings.recovery_within, [&] {
    for (const nemesis::Node& node : declared.empty() ? nemesis::Nodes() : run_.all_nodes()) {
      if (const std::string listed = membership_.members_listed_by(node); !listed.empty() && listed != declared)
        return Observation{.holds = false, .seen = fmt::format("{} lists {} instead of {}", node, listed, declared)};
    }
    return Observation{.holds = true};
  });
  if (members.holds != true)
    return {.end = StepEnd::violated,
            .detail = "the members are wrong: " + members.seen,
            .failure = StepFailure::restore_leaves_other_members};
  const auto kept = std::ranges::count_if(values, [](const auto& one) { return !one.second.is_nil(); });
  // Without a lower bound, a cluster that has lost everything would pass.
  if (kept == 0 && source.from == Duration::min())
    return {StepEnd::missed, "no key has a value, and nothing shows that any should"};
  return passed(fmt::format("{} of {} have a value, and form a state of the history; the members are {}", kept,
                            counted(values.size(), "key"), fmt::join(run_.all_nodes(), ", ")));
}

// The history must not have these reads, since they may return values that were overwritten.
Observation Executor::read_unrecorded(const nemesis::Node& leader, std::span<const StepKey> keys,
                                      RegisterValues& values) const {
  constexpr std::size_t concurrency = 16;
  for (; !keys.empty(); keys = keys.subspan(std::min(concurrency, keys.size()))) {
    Observation observed = run_.poll(run_.service_bound, [&] {
      const nemesis::Node at = run_.environment.cluster.leader().value_or(leader);
      std::map<std::string, std::future<checker::Event>> responses;
      for (const StepKey& key : keys.first(std::min(concurrency, keys.size()))) {
        if (!values.contains(key.name))
          responses[key.name] = run_.clients.send({.at = at, .f = "read", .key = key.name, .recorded = false});
      }
      Observation all{.holds = true};
      for (auto& [key, response] : responses) {
        const checker::Event read = response.get();
        if (read.type == checker::EventType::ok) {
          values[key] = read.value;
        } else {
          all = {.holds = false, .seen = fmt::format("key {} cannot be read at {}: {}", key, at, read.error)};
        }
      }
      return all;
    });
    if (observed.holds != true) return observed;
  }
  return {.holds = true};
}

StepOutcome Executor::execute(const script::MoveMember& step) {
  constexpr std::chrono::seconds request_timeout{2};
  const nemesis::Node from = node(step.node), to = node(step.to);
  unheeded_.reset();
  if (!run_.environment.control.spares().contains(to) && !run_.faults.roster().removed.contains(to))
    return {StepEnd::missed, to + " is a member already"};
  if (membership_.failed_nodes().contains(from))
    return {StepEnd::missed, from + " is not known to be a healthy member"};
  nemesis::Node leader;
  nemesis::Members members;
  const auto listed = [&](const nemesis::Node& member) {
    leader = run_.find_leader().value_or(leader);
    members = leader.empty() ? nemesis::Members()
                             : run_.environment.control.members(leader, request_timeout).value_or(nemesis::Members());
    return nemesis::find_member(members, member) != nullptr;
  };
  if (run_.poll(run_.default_timeout, [&] { return Observation{.holds = listed(from)}; }).holds != true)
    return {StepEnd::missed, "no leader lists " + from};
  nemesis::Member moved = *nemesis::find_member(members, from);
  moved.node = to;

  const nemesis::Nodes before = membership_.voters();
  membership_.set_voters({});
  bool is_in_doubt = false;
  const Observation announced = run_.poll(run_.default_timeout, [&] {
    if (listed(to)) return Observation{.holds = true};
    unheeded_ = run_.environment.control.announce_move(leader, moved, request_timeout);
    is_in_doubt |= unheeded_->in_doubt;
    return Observation{.holds = unheeded_->accepted};
  });
  if (announced.holds != true) {
    if (is_in_doubt) membership_.note_indeterminate(from), membership_.note_indeterminate(to);
    if (!is_in_doubt) membership_.set_voters(before);
    return {StepEnd::timed_out, fmt::format("the new address was not accepted within {}: {}",
                                            duration_text(run_.default_timeout), unheeded_->said)};
  }

  run_.environment.control.move_server(from, to);
  // A cluster that notices the address by itself may admit the server as a learner first.
  const Duration within = run_.default_timeout + run_.target.members->joins_within;
  const Observation arrived = run_.poll(within, [&] {
    return Observation{.holds = listed(to) && nemesis::find_member(members, from) == nullptr &&
                                (nemesis::find_member(members, to)->voter || !moved.voter)};
  });
  const std::string seen = nemesis::describe_members(members);
  membership_.note_moved(from, to);
  if (arrived.holds != true)
    return {.end = run_.has_active_fault() ? StepEnd::missed : StepEnd::unavailable,
            .detail = fmt::format("{} after the move, the leader listed {}", duration_text(within), seen),
            .failure = StepFailure::move_fails};
  membership_.set_voters(membership_.voters());
  if (nemesis::find_member(members, to)->voter != moved.voter && run_.target.members->promote)
    return {.end = StepEnd::violated,
            .detail = "the learner became a voter without a promotion: " + seen,
            .failure = StepFailure::move_promotes_learner};
  return passed(seen);
}

}  // namespace ordeal::harness
