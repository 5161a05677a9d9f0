#include "harness/verdict/run_checks.h"

#include <algorithm>

#include "checker/bank/bank_check.h"
#include "checker/pipeline/check_kind.h"

#include "checker/groups/group_status.h"
#include "harness/spec/script/reserved_keys.h"
#include "harness/verdict/reply_check.h"
#include "workloads/bank.h"
#include "workloads/mixed.h"

namespace ordeal::harness {

using checker::CheckKind;

namespace {

// Each workload of a mix is checked separately, and so are the keys of steps. Empty: the run's only workload.
std::string_view owning_check(const checker::Event& event) {
  const std::string_view of_step = event.key ? check_of_step_key(*event.key) : "";
  return of_step.empty() ? workloads::check_of_event(event) : of_step;
}

}  // namespace

checker::AuditOptions audit_options(const Plan& plan, const Target& target) {
  const Promised promised = promised_in(plan, target);
  const bool has_registers = std::ranges::count(plan.checks, "linearizable") > 0;
  const auto is_register = [has_registers](const checker::Event& event) {
    if (event.process == checker::nemesis_process) return has_prefix(*event.key, audit_key_prefix);
    const std::string_view owner = owning_check(event);
    return owner.empty() ? has_registers : owner == "linearizable";
  };
  const BackupSpec backup = target.backup.value_or(BackupSpec());
  const bool checks_operations = std::ranges::count(plan.checks, CheckKind::operations, checker::check_kind) > 0;
  return {is_register, checks_operations && promised.registers.empty() && promised.step_registers.empty(),
          backup.may_lag, backup.is_atomic};
}

std::vector<checker::CheckSpec> history_checks(const std::vector<std::string>& names, const Promised& promised,
                                               const checker::AuditOptions& audit) {
  std::vector<checker::CheckSpec> specs;
  specs.push_back({.name = ReplyCheck::name, .event_check = [] { return std::make_unique<ReplyCheck>(); }});
  for (const std::string& name : names) {
    if (checker::check_kind(name) != CheckKind::operations) continue;
    checker::CheckSpec spec = checker::run_check(name, promised.registers, promised.transactions);
    if (name == workloads::BankSpec::check) {
      const checker::BankRules rules{.initial_balance = workloads::BankSpec::initial_balance};
      spec.event_check = [rules] { return std::make_unique<checker::BankCheck>(rules); };
    }
    spec.selects = [name](const checker::Event& event) {
      const std::string_view owner = owning_check(event);
      return owner.empty() || owner == name;
    };
    specs.insert(spec.model ? specs.begin() : specs.end(), spec);
  }
  const bool checks_operations = std::ranges::any_of(specs, &checker::CheckSpec::checks_operations);
  for (const std::string_view prefix : {step_register_prefix, step_counter_prefix}) {
    const std::string name(check_of_step_key(prefix));
    if (!checks_operations || std::ranges::count(names, name) > 0) continue;
    checker::CheckSpec& spec = specs.emplace_back(checker::run_check(name, promised.step_registers));
    spec.selects = [prefix](const checker::Event& event) { return event.key && has_prefix(*event.key, prefix); };
    spec.is_optional = true;
  }
  specs.push_back({.name = check_name(CheckKind::audit),
                   .event_check = [audit] { return std::make_unique<checker::AuditCheck>(audit); }});
  if (const auto status = std::ranges::find(names, CheckKind::status, checker::check_kind); status != names.end()) {
    specs.push_back({.name = *status, .event_check = [] { return std::make_unique<checker::GroupStatusCheck>(); }});
  }
  return specs;
}

}  // namespace ordeal::harness
