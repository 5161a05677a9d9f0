#include "harness/verdict/obligations.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

#include "harness/text/quantities.h"

namespace ordeal::harness {
namespace {

using checker::CheckKind;
using checker::Finding;
using checker::Verdict;

std::string unless_listed(const Plan& plan, const std::string& check) {
  return std::ranges::count(plan.checks, check) > 0 ? "" : fmt::format("`checks` does not list {}", check);
}

void report_loss(const Promised& promised, Finding& finding) {
  if (promised.registers.empty() && promised.transactions.empty() && promised.step_registers.empty()) {
    finding.verdict = Verdict::invalid;
    finding.summary.insert(0, "lost write: ");
  } else {
    finding.details.emplace_back(
        "the write may be lost, but the declared consistency model puts no bound on staleness");
  }
}

}  // namespace

std::vector<Obligation> obligations_of(const Plan& plan, const Target& target, const RunStages& stages) {
  using enum CheckKind;
  std::vector<Obligation> obligations;
  const auto require = [&](CheckKind kind, const std::vector<std::string>& waivers) {
    const auto first = std::ranges::find(waivers, false, [](const std::string& reason) { return reason.empty(); });
    obligations.push_back({kind, check_name(kind), first == waivers.end() ? "" : *first});
  };
  const auto unlisted = [&](CheckKind kind) { return unless_listed(plan, check_name(kind)); };
  if (stages.setup_crashed) {
    require(setup, {});
    require(log_alarms, {unlisted(log_alarms)});
    require(exits, {});
    require(data_directory, {});
    return obligations;
  }
  const RunIntent intent = stages.intent_or_default();
  const std::string unrecorded = stages.intent ? ""
                                 : stages.is_calibration(plan)
                                     ? "a calibration does not collect this evidence"
                                     : "the version of ordeal that recorded this run did not collect the evidence";
  const std::string decided = stages.failed_early ? "the run had already failed" : "";
  if (!stages.ended || stages.interrupted) require(complete, {});
  // A plan has no steps of its own, but undoing its membership faults can fail like one.
  const auto failed_restore =
      std::ranges::find(stages.steps, StepFailure::membership_change_fails, &ExecutedStep::failure);
  if (intent.checks_steps || failed_restore != stages.steps.end()) require(steps, {});
  const std::string no_clients = target.test ? "ordeal sends no operations beside test commands" : "";
  if (!target.test || !target.test->history)
    obligations.push_back({operations, "operations", target.test ? "the target does not define `test.history`" : ""});
  for (const std::string& check : workloads::own_checks_of(plan.workload)) {
    if (const std::string waiver = unless_listed(plan, check); !waiver.empty() && !target.test)
      obligations.push_back({operations, check, waiver});
  }
  require(status, {target.status_path.empty() ? fmt::format("target {} does not define `status`", target.name) : "",
                   unlisted(status)});
  require(liveness, {unlisted(liveness)});
  // Without a load, the steps state when the cluster must serve.
  if (unlisted(availability).empty() || (stages.intent && stages.intent->has_load))
    require(availability, {no_clients, unlisted(availability)});
  require(log_alarms, {unlisted(log_alarms)});
  require(exits, {});
  require(growth, {});
  if (intent.steps_down_within.count() > 0) require(step_down, {});
  if (unlisted(steady_leader).empty() || !intent.checks_steps) require(steady_leader, {});
  require(exercised, {intent.min_operations == 0 || stages.is_calibration(plan) ? unrecorded : ""});
  const bool has_loss = stages.read_back && stages.read_back->is_loss;
  require(CheckKind::read_back, {no_clients, unrecorded, has_loss ? "" : decided});
  require(convergence, {no_clients, unrecorded, decided, unlisted(liveness)});
  if (intent.has_final_write) require(final_write, {no_clients, decided, unlisted(liveness)});
  require(data_directory, {});
  return obligations;
}

Finding check_readiness(const Plan& plan, const RunStages& stages) {
  const std::string name = check_name(CheckKind::liveness);
  if (stages.recoveries.empty()) return {name, Verdict::unknown, "the run ended before recovery could be checked"};
  for (const NodeRecovery& node : stages.recoveries) {
    if (!node.excused.empty()) continue;
    return {name, Verdict::unavailable,
            fmt::format("{} was not ready within {} after all faults were healed: {}", node.node,
                        duration_text(plan.recovery_within), node.last_error)};
  }
  if (stages.drivers && stages.drivers->lost_leader)
    return {name, Verdict::unavailable,
            fmt::format("no leader was elected within {} after all faults were healed",
                        duration_text(plan.recovery_within))};
  return {name, Verdict::valid, "every node passed its readiness probe after healing"};
}

Finding check_read_back(const Plan& plan, const Target& target, const RunStages& stages) {
  Finding finding{check_name(CheckKind::read_back), Verdict::unknown, "the run ended before all keys were read"};
  if (!stages.read_back) return finding;
  const ReadBack& reads = *stages.read_back;
  const std::string keys = counted(reads.keys, "acknowledged key");
  const std::uint64_t untried = reads.keys - reads.read - reads.failed;
  if (!reads.failure.empty()) {
    finding.summary = fmt::format(
        "{}{} of {} {} after healing: {}", untried > 0 ? "at least " : "", grouped(reads.failed), keys,
        reads.is_loss ? "lacked a write" : "could not be read back within " + duration_text(plan.recovery_within),
        reads.failure);
    if (reads.is_loss) {
      report_loss(promised_in(plan, target), finding);
    } else if (const std::string waiver = unless_listed(plan, "liveness"); !waiver.empty()) {
      finding.details.push_back("this is no failure of the target, because " + waiver);
    } else {
      finding.verdict = Verdict::unavailable;
    }
    return finding;
  }
  if (reads.failed > 0) return finding;
  if (reads.keys == 0) return checker::skipped_finding(finding.check, "no write was acknowledged");
  if (reads.read == 0) return {finding.check, Verdict::unknown, "no node served after healing, so no key was read"};
  finding.verdict = Verdict::valid;
  finding.summary = fmt::format("read {} of {} after healing", grouped(reads.read), keys);
  if (reads.read_at_every_node > 0 && plan.nodes > 1)
    finding.summary += fmt::format(", {} through every node", grouped(reads.read_at_every_node));
  if (untried > 0)
    finding.not_checked.emplace_back(
        "only a random sample was read, because reading all keys would take longer than the run itself");
  if (reads.streams_behind > 0)
    finding.not_checked.push_back(counted(reads.streams_behind, "watch stream") +
                                  " could not be resumed up to the last change");
  return finding;
}

Finding check_final_write(const Plan& plan, const Target& target, const RunStages& stages) {
  const std::string name = check_name(CheckKind::final_write);
  if (!stages.final_writes) return {name, Verdict::unknown, "the run ended before the final write"};
  const auto& [accepted, failure, excuse, not_checked, is_loss] = *stages.final_writes;
  if (is_loss) {
    Finding finding{name, Verdict::unknown, failure};
    report_loss(promised_in(plan, target), finding);
    return finding;
  }
  if (!failure.empty() && !excuse.empty())
    return {name, Verdict::not_exercised, fmt::format("{}; this proves nothing: {}", failure, excuse)};
  if (!failure.empty()) return {name, Verdict::unavailable, failure};
  if (accepted == 0) return checker::skipped_finding(name, fmt::to_string(fmt::join(not_checked, "; ")));
  return {.check = name,
          .summary = fmt::format("{} accepted a write after healing",
                                 accepted > 1 ? "each of " + counted(accepted, "group") : "the cluster"),
          .not_checked = not_checked};
}

Finding check_convergence(const Plan& plan, const RunStages& stages) {
  using enum MemberProgress::State;
  Finding finding{.check = check_name(CheckKind::convergence)};
  if (stages.members.empty())
    return {finding.check, Verdict::unknown, "the run ended before the members were compared"};
  std::map<std::string, std::vector<std::string>> unobserved;  // by reason
  std::set<std::string> methods;
  std::uint64_t caught_up = 0;
  for (const MemberProgress& member : stages.members) {
    if (member.state == converged) {
      ++caught_up;
      methods.insert(member.detail);
    } else if (member.state == unobservable) {
      unobserved[member.detail].push_back(member.node);
    } else {
      const Verdict verdict = member.state == behind ? Verdict::unavailable : Verdict::unknown;
      std::string sentence = fmt::format("{} {} within {} after healing: {}", member.node,
                                         member.state == behind ? "did not converge" : "could not be compared",
                                         duration_text(plan.recovery_within), member.detail);
      if (verdict > finding.verdict) std::swap(sentence, finding.summary);
      if (!sentence.empty()) finding.details.push_back(sentence);
      finding.verdict = worse(finding.verdict, verdict);
    }
  }
  if (finding.verdict == Verdict::valid && caught_up == 0 && unobserved.size() == 1)
    return checker::skipped_finding(finding.check, "no member was compared: " + unobserved.begin()->first);
  for (const auto& [reason, nodes] : unobserved)
    finding.not_checked.push_back(fmt::format("not compared: {} ({})", fmt::join(nodes, ", "), reason));
  if (finding.verdict != Verdict::valid) return finding;
  finding.summary = caught_up < 2 ? "there are no two members to compare"
                                  : fmt::format("{} members converged, according to their own {}", caught_up,
                                                fmt::join(methods, " or "));
  return finding;
}

}  // namespace ordeal::harness
