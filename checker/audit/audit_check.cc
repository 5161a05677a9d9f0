#include "checker/audit/audit_check.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <tuple>

namespace ordeal::checker {
namespace {

constexpr const char* stale_read = "stale read";

std::string holding_words(const Audit& audit, const std::string& node, const std::string& key, const Value& value) {
  if (key.empty()) return fmt::format("{} lists the members {}", node, unquoted(value));
  if (!audit.is_local) return fmt::format("a read at {} returns {} for key {}", node, in_words(value), key);
  return value.is_nil() ? fmt::format("{} lacks key {}", node, key)
                        : fmt::format("{} holds {} for key {}", node, in_words(value), key);
}

std::string revision_words(const KeyState& state) {
  return fmt::format("version {}, created at revision {}, modified at {}", state.version, state.created,
                     state.modified);
}

// The reads of these keys, as operations of the auditor.
void add_reads(const Event& event, const std::string& node, const std::vector<std::string>& keys, History& into) {
  const Audit audit = audit_of(event).value();
  const std::vector<KeyState>& read = std::ranges::find(audit.replicas, node, &Replica::node)->keys;
  for (const std::string& key : keys) {
    const Value& value = std::ranges::find(read, key, &KeyState::key)->value;
    into.push_back({event.index, audit.began, audit.process, EventType::invoke, "read", key, {}, node});
    into.push_back({event.index, event.time, audit.process, EventType::ok, "read", key, value, node});
  }
}

}  // namespace

void AuditCheck::observe(const Event& event) {
  index_ = event.index;
  now_ = event.time;
  if (event.process != nemesis_process) {
    if (event.key && !only_observes(event.f) && options_.is_register(event)) log_.observe(event);
    if (log_.writes() < next_forgetting_) return;
    next_forgetting_ += std::max<std::uint64_t>(1 << 16, log_.keys().size());
    if (backup_.to == Time::max()) log_.forget_replaced_before(now_ - std::chrono::minutes(1));
  } else if (const std::optional<Probe> probe = probe_of(event)) {
    if (only_observes(probe->call.f)) return;
    if (!options_.is_register(probe->call)) return log_.abandon(*probe->call.key);
    log_.observe(probe->call);
    log_.observe(probe->completion);
  } else if (const std::optional<OperatorAction> action = operator_action_of(event)) {
    follow(*action, event.time);
  } else if (const std::optional<Audit> audit = audit_of(event)) {
    reader_ = audit->process;
    std::vector<Suspicion> found;
    for (const Replica& replica : audit->replicas) {
      reads_ += replica.keys.size();
      nodes_.insert(replica.node);
      if (!replica.keys.empty() && (audit->is_local || replica.leads)) own_state_read_.insert(replica.node);
      for (const KeyState& one : replica.keys) keys_.insert(one.key);
      if (audit->purpose == Audit::Purpose::rebuilt) return check_rebuilt(*audit);
      compare_with_writes(*audit, replica, found);
      compare_revisions(*audit, replica);
      if (audit->purpose == Audit::Purpose::survivor) applied_by_survivor_ = progress(replica.node);
    }
    compare_replicas(*audit, found);
    weigh(*audit, std::move(found));
  }
}

void AuditCheck::follow(const OperatorAction& action, Time time) {
  if (!action.has_ended) {
    action_began_ = time;
    applied_by_survivor_ = Time::min();
    return;
  }
  const std::string node = action.nodes.empty() ? "" : action.nodes.front();
  if (action.kind == "backup" && action.has_succeeded) {
    backup_ = {.from = options_.backup_may_lag ? Time::min() : action_began_,
               .to = time,
               .from_words = fmt::format("the backup at {} began", node),
               .to_words = fmt::format("the backup at {} had ended", node),
               .is_atomic = options_.backup_is_atomic};
  }
  if (!action.rebuilds_cluster()) return;
  rebuild_ = action.kind;
  source_ = action.kind == "restore" ? backup_ : StateSource{.others = WriteLog::Unacknowledged::unordered};
  if (action.backup_has_changed) source_.to = Time::max();
  // After a crash, a correct server may not know that the last entries which it has applied are committed.
  if (action.stopped_gracefully) {
    source_.from = applied_by_survivor_;
    source_.from_words = fmt::format("the newest write that {} had applied began", node);
  }
  if (action.was_sole_voter) {
    source_.from = action_began_;
    source_.from_words = fmt::format("the recovery from the only voter {} began", node);
  }
}

void AuditCheck::check_rebuilt(const Audit& audit) {
  const Replica& replica = audit.replicas.front();
  if (const std::optional<WrongState> wrong = wrong_state(log_, replica.keys, source_)) {
    report(wrong->is_unknown_value ? "unknown value" : rebuild_ + " changes state",
           fmt::format("after the {}, {}", rebuild_ == "restore" ? "restore" : "forced recovery", wrong->sentence),
           {{}, replica.node, wrong->keys, wrong->writes});
  }
  rebuild_was_tested_ = source_.from != Time::min();
  for (const KeyState& one : replica.keys) {
    rebuild_was_tested_ |= !one.value.is_nil();
    if (log_.follows(one.key)) log_.reset(one.key, one.value, now_);
  }
  doubts_.clear();
  latest_doubts_.clear();
  revisions_.clear();
  reached_.clear();
}

// A replica applies more writes between two reads, so only an earlier read can show that it is past a write.
void AuditCheck::compare_with_writes(const Audit& audit, const Replica& replica, std::vector<Suspicion>& found) {
  WriteLog::Window newest{.from = Time::min()};
  std::string newest_key;
  for (const auto& [key, value, created, modified, version] : replica.keys) {
    if (!log_.follows(key)) continue;
    const std::optional<WriteLog::Window> window = log_.window_of(key, value);
    const auto holds = [&, &key = key, &value = value] { return holding_words(audit, replica.node, key, value); };
    if (!window) {
      const std::string sentence = holds() + ", which no write can have stored";
      // A replica may show a write that is later rolled back, or a text while it starts.
      if (value.get_if<std::int64_t>() != nullptr && !log_.window_of(key, value, WriteLog::Unacknowledged::unordered)) {
        report("unknown value", sentence, {{}, replica.node, {key}, {}});
      } else {
        found.push_back(
            {{replica.node, key, value, sentence, audit.began, newest.from != Time::min()}, "unknown value"});
      }
    } else if (options_.is_linearizable && window->until() < audit.began) {
      const WriteLog::Write& missed = window->next;
      Suspicion& one = found.emplace_back(
          Suspicion{{replica.node, key, value, "", audit.began, !audit.is_local || newest.from > missed.acknowledged},
                    missed.value.is_nil() ? "deleted key returns" : "missing write",
                    "",
                    {window->place, missed.place}});
      const bool is_from_rebuild = missed.invoked == missed.acknowledged && !rebuild_.empty();
      one.doubt.sentence =
          fmt::format("{}, although {} at {}", holds(),
                      is_from_rebuild         ? "the rebuilt cluster had " + in_words(missed.value)
                      : missed.value.is_nil() ? "its deletion was acknowledged"
                                              : fmt::format("the write of {} was acknowledged", in_words(missed.value)),
                      moment_words(missed.acknowledged));
      if (audit.is_local && one.doubt.is_beyond_lag) {
        one.doubt.sentence += fmt::format(", and {} has applied a later write to key {}", replica.node, newest_key);
        one.later_key = newest_key;
        one.writes.push_back(newest.place);
      }
    }
    if (window && window->from > newest.from) newest = *window, newest_key = key;
  }
  progress_[replica.node] = newest.from;
}

// The reference is the most common value. In a tie a doubt stays with its node, or it would never grow old. Registers
// take part only while the load is stopped: after concurrent or indeterminate writes several values are right, but all
// replicas must hold the same.
void AuditCheck::compare_replicas(const Audit& audit, std::vector<Suspicion>& found) const {
  using Reading = std::pair<const std::string*, Value>;
  std::map<std::string, std::vector<Reading>> readings;  // by key
  for (const Replica& replica : audit.replicas) {
    if (!replica.members.empty()) readings[""].emplace_back(&replica.node, replica.members);
    for (const KeyState& one : replica.keys) {
      const bool is_followed = options_.is_linearizable && log_.follows(one.key);
      const auto is_about_key = [&](const Suspicion& other) { return other.doubt.key == one.key; };
      if (audit.is_local && (!is_followed || (audit.bound > Time(0) && std::ranges::none_of(found, is_about_key))))
        readings[one.key].emplace_back(&replica.node, one.value);
    }
  }
  for (const auto& [key, all] : readings) {
    const auto has_stayed = [&, &key = key](const std::string& node, const Value& value) {
      return doubts_.contains({node, key}) && doubts_.at({node, key}).value == value;
    };
    const Reading& reference = *std::ranges::max_element(all, {}, [&, &all = all](const Reading& one) {
      return std::tuple(std::ranges::count(all, one.second, &Reading::second), !has_stayed(*one.first, one.second),
                        progress(*one.first));
    });
    const bool is_expected = key.empty() && !audit.expected_members.empty();
    for (const auto& [node, value] : all) {
      if (value == (is_expected ? Value(audit.expected_members) : reference.second)) continue;
      Doubt doubt{*node, key, value, holding_words(audit, *node, key, value), audit.began};
      doubt.sentence += is_expected ? " instead of " + audit.expected_members
                                    : ", but " + holding_words(audit, *reference.first, key, reference.second);
      doubt.is_beyond_lag = has_stayed(*node, value) &&
                            std::min(progress(*node), progress(*reference.first)) > doubts_.at({*node, key}).since;
      const bool is_new_cluster = audit.purpose == Audit::Purpose::new_cluster;
      found.push_back({doubt, !key.empty()     ? "replicas differ"
                              : is_new_cluster ? rebuild_ + " leaves other members"
                                               : "wrong members"});
    }
  }
}

// If nobody can have changed a key, all replicas must report the same revisions for it, before and after any restart.
void AuditCheck::compare_revisions(const Audit& audit, const Replica& replica) {
  if (!options_.is_linearizable) return;
  const auto reached_by = [this](Time time) {
    const auto later = reached_.lower_bound(time);
    return later == reached_.begin() ? 0 : std::prev(later)->second;
  };
  const auto report_regression = [&](const std::string& key, std::int64_t reached, const std::string& what,
                                     std::vector<OperationPlace> writes) {
    report("revision goes back",
           fmt::format("the revision went back: it had reached {}, and now {} reports {}", reached, replica.node, what),
           {{}, replica.node, {key}, std::move(writes)});
  };
  if (audit.purpose == Audit::Purpose::comparison && replica.revision != 0 && !replica.keys.empty() &&
      replica.revision < reached_by(audit.began))
    report_regression(replica.keys.front().key, reached_by(audit.began), std::to_string(replica.revision), {});
  std::int64_t highest = replica.revision;
  for (const KeyState& one : replica.keys) {
    highest = std::max(highest, one.modified);
    const auto window = one.modified != 0 && log_.follows(one.key) ? log_.window_of(one.key, one.value) : std::nullopt;
    if (!window || window->writes > 1 || window->until() != Time::max() || !log_.is_settled(one.key, audit.began))
      continue;
    if (const std::int64_t reached = reached_by(window->from); one.modified <= reached)
      report_regression(one.key, reached, fmt::format("{} for a later write to key {}", one.modified, one.key),
                        {window->place});
    const auto [seen, is_new] = revisions_.try_emplace(one.key, SeenRevisions{one, replica.node, audit.began});
    // Of two concurrent writes, a lagging replica may hold the one that took effect first.
    if (!log_.is_settled(one.key, seen->second.began) || seen->second.state.value != one.value)
      seen->second = {one, replica.node, audit.began};
    if (seen->second.state == one) continue;
    report("revision changes",
           fmt::format("key {} changed without a write: {} reported {}, and now {} reports {}", one.key,
                       seen->second.node, revision_words(seen->second.state), replica.node, revision_words(one)),
           {{}, replica.node, {one.key}, {window->place}});
  }
  if (highest > reached_by(Time::max())) reached_[now_] = highest;
}

void AuditCheck::weigh(const Audit& audit, std::vector<Suspicion> found) {
  for (Suspicion& one : found) {
    const auto earlier = doubts_.find({one.doubt.node, one.doubt.key});
    if (earlier == doubts_.end() || earlier->second.value != one.doubt.value) continue;
    one.doubt.is_reported = earlier->second.is_reported;
    if (earlier->second.since >= audit.quiet_since) one.doubt.since = earlier->second.since;
  }
  for (const Replica& replica : audit.replicas) {
    if (!replica.members.empty()) doubts_.erase({replica.node, ""});
    for (const KeyState& one : replica.keys) doubts_.erase({replica.node, one.key});
  }
  latest_doubts_.clear();
  for (auto& [doubt, anomaly, later_key, writes] : found) {
    Proof proof{{.anomaly = {}, .interval = Interval{doubt.since, now_}}, doubt.node, {later_key, doubt.key}, writes};
    std::erase(proof.keys, "");
    const Time age = audit.began - doubt.since;
    if (!doubt.is_reported && doubt.is_beyond_lag && audit.bound > Time(0) && age >= audit.bound) {
      doubt.is_reported = true;
      // The repeated reads have shown that this read was not merely stale.
      std::erase_if(proofs_,
                    [&](const Proof& one) { return one.violation.anomaly == stale_read && one.keys == proof.keys; });
      report(anomaly, fmt::format("{}; that did not change in {}", doubt.sentence, moment_words(age)), proof);
    } else if (!doubt.is_reported && audit.purpose == Audit::Purpose::comparison && options_.is_linearizable &&
               !writes.empty() && age == Time(0)) {
      report(stale_read, doubt.sentence, proof);
    }
    if (!doubt.is_reported) latest_doubts_.push_back(doubt);
    doubts_.insert_or_assign({doubt.node, doubt.key}, doubt);
  }
}

void AuditCheck::report(const std::string& anomaly, const std::string& sentence, Proof proof) {
  ++violations_;
  if (!first_ && anomaly != stale_read) first_ = sentence;  // the run must go on until it has repeated that read
  if (std::ranges::any_of(proofs_, [&](const Proof& one) { return one.violation.anomaly == anomaly; })) return;
  proof.violation = {anomaly, sentence, proof.violation.interval.value_or(Interval{now_, now_})};
  proof.audit = index_;
  proofs_.push_back(std::move(proof));
}

NamedViolations AuditCheck::anomalies() const {
  NamedViolations all;
  for (const Proof& proof : proofs_) all.push_back(proof.violation);
  return all;
}

Finding AuditCheck::finding(const History& history) const {
  if (reads_ == 0 && proofs_.empty()) return skipped_finding("audit", "no replica was read");
  if (proofs_.empty()) {
    Finding finding{
        "audit", Verdict::valid,
        fmt::format("{} reads of {} keys at {} showed no wrong state", reads_, keys_.size(), fmt::join(nodes_, ", "))};
    if (const std::size_t written = log_.keys().size(); written > keys_.size())
      finding.summary += fmt::format("; they are a sample of at least {} keys", written);
    std::vector<std::string> unseen;
    std::ranges::set_difference(nodes_, own_state_read_, std::back_inserter(unseen));
    if (!unseen.empty())
      finding.not_checked.push_back(fmt::format(
          "not audited: {} (no local read succeeded there, and no read while leading)", fmt::join(unseen, ", ")));
    return finding;
  }
  const Proof& proof = proofs_.front();
  Finding finding{"audit", Verdict::invalid, proof.violation.sentence};
  if (proof.keys.empty()) return finding;
  std::vector<OperationPlace> places = proof.writes;
  finding.witness = witness_of(history, proof.keys.back(), {proof.audit, proof.audit}, std::move(places),
                               "The audit found that " + proof.violation.sentence + ".");
  if (history.empty()) return finding;
  History operations;
  for (const Event& event : finding.witness->operations) {
    if (const std::optional<Probe> probe = probe_of(event)) {
      for (Event one : {probe->call, probe->completion}) one.process = reader_, operations.push_back(one);
    } else {
      event.index == proof.audit ? add_reads(event, proof.node, proof.keys, operations) : operations.push_back(event);
    }
  }
  finding.witness->call = operations.end()[-2];
  finding.witness->completion = operations.back();
  finding.witness->operations = std::move(operations);
  return finding;
}

}  // namespace ordeal::checker
