#include "harness/verdict/register_anomalies.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <span>

#include "checker/linearizability/witness/violation_finding.h"
#include "harness/verdict/diagnosis/fingerprint.h"
#include "nemesis/plan/fault.h"

namespace ordeal::harness {
namespace {

using checker::Event;
using checker::EventType;
using std::chrono::nanoseconds;
using namespace std::chrono_literals;

struct RegisterWrite {
  std::string value = "nil", node{};
  nanoseconds invoked{0}, acknowledged{0}, last_seen{-1};
};
struct RegisterRead {
  Event completion;
  nanoseconds invoked;
  std::size_t write, writes_before_completion;  // positions among the acknowledged writes of the key
};

// The reads of an indeterminate write are left out, since it may take effect at any time.
struct RegisterAccesses {
  std::map<checker::Process, nanoseconds> invoked;
  std::map<std::string, std::vector<RegisterWrite>> writes;
  std::map<std::pair<std::string, std::string>, std::size_t> position;  // by key and value
  std::vector<RegisterRead> reads;
  std::map<std::pair<std::string, std::string>, int> possible_writes;  // that have not failed
  std::vector<Event> unexplained_reads;                                // by an acknowledged write

  void observe(const Event& event) {
    const checker::List* pair = event.f == "cas" ? event.value.get_if<checker::List>() : nullptr;
    const std::string& key = *event.key;
    if (writes.try_emplace(key, 1).second) position[{key, "nil"}] = 0;
    const std::string value = to_string(pair != nullptr && pair->size() == 2 ? pair->back() : event.value);
    if (event.type == EventType::invoke) invoked[event.process] = event.time;
    if (event.type == EventType::invoke && event.f != "read") position.erase({key, value});
    if (event.f != "read")
      possible_writes[{key, value}] += event.type == EventType::invoke ? 1 : event.type == EventType::fail ? -1 : 0;
    if (event.type != EventType::ok) return;
    std::vector<RegisterWrite>& all = writes[key];
    if (event.f != "read") {
      position[{key, value}] = all.size();
      all.push_back({value, event.node, invoked[event.process], event.time});
    } else if (const auto found = position.find({key, value}); found != position.end()) {
      all[found->second].last_seen = invoked[event.process];
      if (found->second + 1 < all.size()) reads.push_back({event, invoked[event.process], found->second, all.size()});
    } else if (!event.value.is_nil()) {
      unexplained_reads.push_back(event);
    }
  }
};

// A read that has missed an acknowledged write.
struct OutdatedRead {
  const Event* read;
  const RegisterWrite* missed = nullptr;
  const RegisterWrite* lost = nullptr;        // a missed write that may be lost
  const RegisterWrite* seen_later = nullptr;  // a missed write that a later read returns
  bool was_seen = false;                      // a missed write was returned at all, since the last kill
  bool has_survived = false;                  // and there was such a kill
  bool is_restarted = false;                  // a kill has hit the node of `lost` and the reading node
};

OutdatedRead examine(const RegisterRead& read, std::span<const RegisterWrite> writes,
                     const std::vector<const FaultSpan*>& kills) {
  constexpr std::size_t most_missed = 1000;  // keeps the time linear
  OutdatedRead found{nullptr};
  const std::size_t later = read.writes_before_completion - read.write - 1;
  for (const RegisterWrite& missed : writes.subspan(read.write + 1, std::min(later, most_missed))) {
    if (missed.invoked < writes[read.write].acknowledged || missed.acknowledged > read.invoked) continue;
    found.read = &read.completion;
    found.missed = &missed;
    nanoseconds killed{0};  // what was seen before that may be gone
    for (const FaultSpan* kill : kills) {
      if (kill->injected < missed.invoked || kill->injected > read.invoked) continue;
      killed = kill->injected;
      if (!kill->nodes.contains(missed.node)) continue;
      found.lost = &missed;
      found.is_restarted |= kill->nodes.contains(read.completion.node);
    }
    if (missed.node == read.completion.node && read.invoked - missed.acknowledged >= 1s) found.lost = &missed;
    if (missed.last_seen > read.completion.time) found.seen_later = &missed;
    found.was_seen |= missed.last_seen >= killed;
    found.has_survived |= killed > 0s && missed.last_seen >= killed;
  }
  return found;
}

class RegisterAnomalies {
 public:
  RegisterAnomalies(checker::HistoryStream& history, const std::set<std::string>& keys,
                    const std::vector<FaultSpan>& faults) {
    history.for_all([&](const Event& event) {
      if (event.process != checker::nemesis_process && event.key && keys.contains(*event.key)) accesses_.observe(event);
    });
    std::vector<const FaultSpan*> kills;
    for (const FaultSpan& fault : faults) {
      const nemesis::Effect effect = nemesis::effect_of(fault.kind);
      if (effect == nemesis::Effect::down || effect == nemesis::Effect::restarting) kills.push_back(&fault);
    }
    for (const RegisterRead& read : accesses_.reads) {
      const OutdatedRead one = examine(read, accesses_.writes[*read.completion.key], kills);
      if (one.read != nullptr) outdated_.push_back(one);
      if (one.was_seen) seen_times_.insert(one.read->time);
      if (one.has_survived) survival_times_.insert(one.read->time);
      if (one.seen_later != nullptr) proven_stale_.insert(one.read->index);
    }
  }

  // The first of each anomaly.
  checker::NamedViolations all(bool stays_lost) const {
    checker::NamedViolations found;
    const auto add = [&](const char* anomaly, const char* title, const Event& read, const std::string& proof) {
      add_if_new(found, {anomaly,
                         fmt::format("{}: {} returned {} for key {} (event {}), {}", title, read.node,
                                     to_string(read.value), *read.key, read.index, proof),
                         checker::Interval{read.time}});
    };
    const auto after = [](const RegisterWrite& write) {
      return fmt::format("after {} had acknowledged the write of {}", write.node, write.value);
    };
    for (const OutdatedRead& one : outdated_) {
      if (one.lost != nullptr && !one.was_seen && !is_near(one.is_restarted ? survival_times_ : seen_times_, *one.read))
        add(lost_write_anomaly, "lost write", *one.read, after(*one.lost));
      const Event& last = *outdated_.back().read;  // a final read, if the loss stays
      if (stays_lost && one.seen_later == nullptr && one.read->key == last.key && one.read->value == last.value)
        add(lost_write_anomaly, "lost write", *one.read, after(*one.missed));
      if (one.seen_later != nullptr) add(stale_read_anomaly, "stale read", *one.read, after(*one.seen_later));
    }
    for (const Event& read : accesses_.unexplained_reads) {
      const auto writes = accesses_.possible_writes.find({*read.key, to_string(read.value)});
      if (writes == accesses_.possible_writes.end() || writes->second == 0)
        add(unknown_value_anomaly, "unexpected value", read, "but no operation can have written it");
    }
    return found;
  }

  bool is_proven_stale(const Event& read) const { return proven_stale_.contains(read.index); }
  // Whether a read that began later has returned the same outdated value.
  bool was_repeated(const Event& read) const {
    return std::ranges::any_of(accesses_.reads, [&](const RegisterRead& one) {
      return one.completion.key == read.key && one.completion.value == read.value && one.invoked > read.time + 200ms;
    });
  }
  bool may_be_stale(const Event& read) const { return is_near(seen_times_, read); }

 private:
  static bool is_near(const std::set<nanoseconds>& times, const Event& read) {
    return times.lower_bound(read.time - 1s) != times.upper_bound(read.time + 1s);
  }

  RegisterAccesses accesses_;
  std::vector<OutdatedRead> outdated_;
  std::set<nanoseconds> seen_times_, survival_times_;
  std::set<std::uint64_t> proven_stale_;
};

}  // namespace

std::vector<Violation> register_violations(checker::Finding& first, std::vector<checker::Finding>& others,
                                           checker::HistoryStream& history, const std::set<std::string>& keys,
                                           const std::vector<FaultSpan>& faults, bool stays_lost) {
  using enum checker::WitnessAnomaly;
  const RegisterAnomalies registers(history, keys, faults);
  const checker::NamedViolations anomalies = registers.all(stays_lost);
  const bool has_loss = std::ranges::count(anomalies, lost_write_anomaly, &checker::NamedViolation::anomaly) > 0;
  std::vector<Violation> violations;
  const auto named = [&](std::string_view anomaly) {
    return std::ranges::find(violations, anomaly, &Violation::anomaly);
  };
  bool has_dirty_read = false;  // which is an unknown value, whatever the shape of its witness
  const auto add = [&](checker::Finding& finding) {
    if (!finding.witness) return;
    const checker::Witness& witness = *finding.witness;
    const bool is_lost = violation_in(finding).anomaly == stale_read_anomaly &&
                         (stays_lost ? !registers.is_proven_stale(witness.completion)
                                     : has_loss && !registers.may_be_stale(witness.completion));
    const bool is_observed =
        stays_lost || registers.is_proven_stale(witness.completion) || registers.was_repeated(witness.completion);
    if (witness.anomaly == stale_read && witness.call.f == "read" && !is_observed)
      finding.details.emplace_back(
          "No later read shows what became of the missed write, so the history cannot tell a stale read from a lost "
          "write.");
    if (is_lost && witness.anomaly == stale_read) name_violation(finding, lost_write);
    has_dirty_read |= witness.anomaly == dirty_read;
    Violation violation = violation_in(finding, is_lost ? lost_write_anomaly : "");
    if (const auto same = named(violation.anomaly); same != violations.end()) return same->keys.merge(violation.keys);
    if (!violations.empty()) violation.evidence.details.clear();  // the reports list the other keys
    violations.push_back(std::move(violation));
  };
  add(first);
  std::ranges::for_each(others, add);
  for (const checker::NamedViolation& one : anomalies) {
    if (named(one.anomaly) != violations.end() || (has_dirty_read && one.anomaly == unknown_value_anomaly)) continue;
    Violation& further = violations.emplace_back(further_violation(first, one));
    further.time = further.interval.from;
    further.evidence.details = {one.sentence};
  }
  return violations;
}

}  // namespace ordeal::harness
