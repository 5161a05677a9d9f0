#include "harness/verdict/diagnosis/broken_guarantee.h"

#include <algorithm>
#include <boost/algorithm/string/replace.hpp>
#include <initializer_list>
#include <map>
#include <string_view>

#include "harness/text/terminal_text.h"

namespace ordeal::harness {
namespace {

// Only one check sees each of these, so it needs no name besides its symptom. Returns nullptr for other failures.
const char* operation_title(const RunFailure& failure) {
  static const std::map<std::string_view, const char*> titles{
      {"step-down/late", "A leader that is cut off from its majority does not step down in time"},
      {"audit/missing-write", "A replica lacks an acknowledged write"},
      {"audit/deleted-key-returns", "A replica holds a deleted key"},
      {"audit/wrong-members", "A replica lists the wrong members"},
      {"audit/revision-changes", "The revision of a key changes without a write"},
      {"audit/revision-goes-back", "The revision goes back"},
      {"audit/restore-changes-state", "A restored cluster has the wrong data"},
      {"audit/restore-leaves-other-members", "A restored cluster has the wrong members"},
      {"audit/recover-changes-state", "A recovered cluster has the wrong data"},
      {"audit/recover-leaves-other-members", "A recovered cluster has the wrong members"},
      {"steps/restore-fails", "A backup cannot be restored"},
      {"steps/restore-changes-state", "A restored cluster has the wrong data"},
      {"steps/restore-leaves-other-members", "A restored cluster has the wrong members"},
      {"steps/recover-fails", "A forced recovery fails"},
      {"steps/recover-changes-state", "A recovered cluster has the wrong data"},
      {"steps/recover-leaves-other-members", "A recovered cluster has the wrong members"},
      {"steps/move-fails", "A member cannot move to another address"},
      {"steps/move-promotes-learner", "A learner becomes a voter when it moves"},
      {"steps/addition-fails", "A healthy cluster does not add a member"},
      {"steps/promotion-fails", "A healthy cluster does not promote a learner"},
      {"steps/removal-fails", "A healthy cluster does not remove a member"},
      {"steps/membership-change-fails", "A healthy cluster does not change its members"},
      {"steps/transfer-fails", "A healthy cluster does not transfer its leadership"}};
  const auto found = titles.find(failure.without_fault());
  return found == titles.end() ? nullptr : found->second;
}

BrokenGuarantee guarantee_by_anomaly(const RunFailure& failure) {
  using checker::CheckKind;
  const auto is_any = [&](std::initializer_list<std::string_view> anomalies) {
    return failure.kind == FailureKind::inconsistency && std::ranges::count(anomalies, failure.anomaly) > 0;
  };
  const auto own = [&](const std::string& subject, int distance) {
    const std::string words = elided(boost::replace_all_copy(failure.anomaly, "-", " "), 90);
    return BrokenGuarantee{failure.symptom, "", words.empty() ? subject : subject + ": " + words, distance};
  };
  if (failure.is_of(CheckKind::raft)) return own("A rule of Raft is broken", 0);
  if (failure.anomaly == "slow-shutdown") return {failure.symptom, "", "A node does not shut down in time", 0};
  if (failure.kind == FailureKind::crash) return own("A node crashes", 0);
  if (failure.kind == FailureKind::alarm) return own("A node reports an error", 0);
  if (failure.kind == FailureKind::outage) return {"outage", "", "The cluster does not serve or converge", 0};
  if (failure.kind == FailureKind::states_differ || is_any({"states-differ", "replicas-differ"}))
    return {"divergence", "", "Replicas diverge", 3};
  if (failure.is_of(CheckKind::status)) return own("A node reports an impossible status", 2);
  if (is_any({lost_write_anomaly, "lost"})) return {"lost-write", "", "An acknowledged write is lost", 5};
  if (is_any({"applied-twice", "retry-answered-otherwise", "duplicate", "duplicate-elements", "taken-twice",
              unknown_value_anomaly, "revision"}))
    return {"unexplained-change", "", "Data changes in a way that no request explains, as if one was applied twice", 4};
  if (is_any({stale_read_anomaly, "stale", "went-back"})) return {"stale-read", "", "A read returns stale data", 6};
  if (const char* title = operation_title(failure)) return {failure.symptom, "", title, 7};
  return own(failure.is_of(CheckKind::steps) ? "A step fails" : "The " + failure.check + " check fails", 7);
}

}  // namespace

BrokenGuarantee broken_guarantee(const RunFailure& failure) {
  const BrokenGuarantee plain = guarantee_by_anomaly(failure);
  if (!failure.circumstance) return plain;
  const auto variant = [&](const char* name, const char* title) {
    return BrokenGuarantee{plain.name, name, title, plain.distance};
  };
  switch (*failure.circumstance) {
    case Circumstance::isolated_write:
      return {plain.name, "isolated-write", "A leader without a majority acknowledges a write", plain.distance, true};
    case Circumstance::follower:
      return variant("follower", "A follower serves a stale read");
    case Circumstance::deposed_leader:
      return variant("deposed-leader", "A deposed leader serves a stale read");
    case Circumstance::early_read:
      return variant("current-leader", "The current leader serves a stale read");
    case Circumstance::incomplete_leader:
      return {"lost-write", "incomplete-leader", "A new leader lacks an acknowledged write", 5};
    case Circumstance::unsynced_loss:
      return {"lost-write", "power-failure", "An acknowledged write is lost after a power failure", 5, true};
    case Circumstance::disk_error:
      return {"lost-write", "disk-error", "An acknowledged write is lost after a disk error", 5, true};
    case Circumstance::lagging_node:
      return variant("lagging-node", "A node does not catch up");
    case Circumstance::no_leader:
      return variant("no-leader", "A majority elects no leader");
    case Circumstance::stuck_leader:
      return variant("stuck-leader", "A leader stops committing, and does not step down");
  }
  return plain;
}

}  // namespace ordeal::harness
