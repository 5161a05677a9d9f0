// The steps `save-state` and `same-state`: a restart changes neither keys nor revisions nor members.
//
// The idea: compare only what nobody can have changed. If all writes to a key have a definite outcome and no new one
// begins, all linearizable reads of it must agree, at any node and under any fault. The load uses other keys.
//
//   write x: ok     write y: info     save: x = 1, modified at 7; y is left out, since its write may land later
//   restart         write z: ok       compare: x = 1, modified at 7, and the new key z is modified after 7
//
// The reads are recorded as well, so the checker gives a witness for a wrong value, and applies a weaker model if the
// target declares one. A member list is not read linearizably, so a node has the recovery bound to return to its list.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

#include "harness/run/executor/executor.h"
#include "harness/spec/plan/consistency_section.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

constexpr std::size_t compared_keys = 6;  // each may hold a value of the largest size

std::string key_state(const KeyReading& reading) {
  const Revisions& revisions = reading.revisions;
  if (revisions.modified == 0) return to_string(reading.completion.value);
  return fmt::format("{} (version {}, created at revision {}, modified at {})", to_string(reading.completion.value),
                     revisions.version, revisions.created, revisions.modified);
}

}  // namespace

StepOutcome Executor::execute(const script::CompareState& step) {
  nemesis::Nodes asked = nodes(step.nodes);
  std::erase_if(
      asked, [healthy = membership_.healthy_voters()](const nemesis::Node& node) { return !healthy.contains(node); });
  if (step.is_baseline) {
    saved_ = save_state(asked);
    return passed(counted(saved_->readings.size(), "read") + ", " + counted(saved_->listing.size(), "member list"));
  }
  if (!saved_) return {StepEnd::skipped, "no save-state step has run before"};
  std::vector<StepKey> fresh = run_.clients.keys().all();
  std::erase_if(fresh, [this](const StepKey& key) { return key.first_write <= saved_->writes; });
  std::vector<std::string> keys = sample_keys(fresh, 1);
  keys.insert(keys.begin(), saved_->keys.begin(), saved_->keys.end());
  const std::vector<KeyReading> readings = read_keys(asked, keys);
  const Promised promised = promised_in(run_.script.settings, run_.target);
  if (promised.registers.empty() && promised.step_registers.empty()) {
    for (const KeyReading& reading : readings) {
      if (std::string why = difference_from_saved(reading); !why.empty())
        return blamed(StepFailure::states_differ, why);
    }
  }
  const Observation members = run_.poll(run_.faults.with_tcp_backoff(run_.script.settings.recovery_within),
                                        [&] { return observe_saved_members(asked); });
  if (members.holds == false && service_.accepts_writes() && observe_saved_members(asked).holds == false)
    return blamed(StepFailure::states_differ, members.seen);
  if (readings.empty() && members.holds != true)
    return {StepEnd::missed, "nothing was compared: no key was read, and no member list could be compared"};
  return passed(fmt::format("{} of {} succeeded; the members {}", readings.size(),
                            counted(asked.size() * keys.size(), "read"),
                            members.holds == true ? "are the same" : "were not compared"));
}

Executor::SavedState Executor::save_state(const nemesis::Nodes& nodes) const {
  SavedState state{.writes = run_.clients.keys().writes(), .roster_revision = run_.faults.roster().revision};
  std::vector<StepKey> keys = run_.clients.keys().all();
  std::erase_if(keys, [&](const StepKey& key) { return key.unsettled > 0 || key.last_write > state.writes; });
  state.keys = sample_keys(keys, compared_keys);
  state.readings = read_keys(nodes, state.keys);
  // A bulk step may write meanwhile. Only keys that are first written after the reads must have later revisions.
  const std::uint64_t before = std::exchange(state.writes, run_.clients.keys().writes());
  std::erase_if(state.readings,
                [&](const KeyReading& one) { return run_.clients.keys().at(*one.completion.key).last_write > before; });
  state.members = membership_.settled_members();
  for (const nemesis::Node& node : nodes) {
    if (!state.members.empty() && membership_.members_listed_by(node) == state.members) state.listing.insert(node);
  }
  return state;
}

// Returns the successful reads. Whether every node serves is for other steps to check.
std::vector<KeyReading> Executor::read_keys(const nemesis::Nodes& nodes, const std::vector<std::string>& keys) const {
  using Read = std::pair<nemesis::Node, std::string>;
  std::set<Read> missing;
  for (const nemesis::Node& node : nodes) {
    for (const std::string& key : keys) missing.emplace(node, key);
  }
  std::vector<KeyReading> readings;
  run_.poll(run_.service_bound / 3, [&] {
    std::map<Read, std::future<KeyReading>> responses;
    for (const Read& read : missing) responses[read] = run_.clients.read(read.first, read.second);
    for (auto& [read, response] : responses) {
      KeyReading reading = response.get();
      const bool is_ok = reading.completion.type == checker::EventType::ok;
      if (is_ok || reading.completion.error == not_leader) missing.erase(read);
      if (is_ok) readings.push_back(std::move(reading));
    }
    return Observation{.holds = missing.empty()};
  });
  return readings;
}

// Empty: there is none.
std::string Executor::difference_from_saved(const KeyReading& reading) const {
  const StepKey key = run_.clients.keys().at(*reading.completion.key);
  const std::string& node = reading.completion.node;
  const Revisions& revisions = reading.revisions;
  std::int64_t reached = 0;
  for (const KeyReading& saved : saved_->readings) {
    reached = std::max({reached, saved.revisions.store, saved.revisions.modified});
    if (saved.completion.key != key.name || key.last_write > saved_->writes || key_state(saved) == key_state(reading))
      continue;
    return fmt::format("key {} changed without a write: {} returned {}, and now {} returns {}", key.name,
                       saved.completion.node, key_state(saved), node, key_state(reading));
  }
  if (revisions.store != 0 && revisions.store < reached)
    return fmt::format("the revision went back: it had reached {}, and now {} reports {}", reached, node,
                       revisions.store);
  if (key.first_write <= saved_->writes || revisions.modified == 0 || revisions.modified > reached) return "";
  return fmt::format("the revision went back: it had reached {}, and now {} reports {} for the new key {}", reached,
                     node, revisions.modified, key.name);
}

Observation Executor::observe_saved_members(const nemesis::Nodes& nodes) const {
  Observation observed{.lacking = "no list can be compared"};
  if (run_.faults.roster().revision != saved_->roster_revision || membership_.settled_members() != saved_->members)
    return observed;
  for (const nemesis::Node& node : saved_->listing) {
    const std::string listed = nodes.contains(node) ? membership_.members_listed_by(node) : "";
    if (listed.empty()) continue;
    observed = {.holds = listed == saved_->members};
    if (observed.holds == true) continue;
    observed.seen = fmt::format("the members changed without a request: {} listed {}, and now lists {}", node,
                                saved_->members, listed);
    break;
  }
  return observed;
}

}  // namespace ordeal::harness
