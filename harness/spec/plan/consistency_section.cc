#include "harness/spec/plan/consistency_section.h"

#include <fmt/format.h>

#include <algorithm>

#include "checker/sessions/promises.h"
#include "checker/transactions/consistency.h"
#include "harness/spec/plan/plan_sections.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/target/target.h"

namespace ordeal::harness {
namespace {

constexpr std::string_view strongest = "linearizable";

bool is_of_transactions(const std::string& promise) {
  return checker::consistency_named(promise).has_value();
}

Promised promised_for_workload(const Plan& plan, const Target& target) {
  std::vector<std::vector<std::string>> sources{plan.promises};
  for (const std::string& reads : {workloads::read_mode_of(plan.workload), std::string()}) {
    if (const auto said = target.promises.find(reads); said != target.promises.end()) sources.push_back(said->second);
  }
  Promised promised;
  for (const std::vector<std::string>& source : sources) {
    const bool registers_are_open = promised.registers.empty();
    for (const std::string& promise : source) {
      if (!why_meaningless(promise, plan).empty()) continue;
      if (!is_of_transactions(promise) && registers_are_open) promised.registers.push_back(promise);
      if (is_of_transactions(promise) && promised.transactions.empty()) promised.transactions = promise;
    }
  }
  if (std::ranges::find(promised.registers, strongest) != promised.registers.end()) promised.registers.clear();
  return promised;
}

std::vector<std::string> promised_for_registers(const Target& target, const std::string& read_mode) {
  Plan plan;
  plan.workload = workloads::RegisterSpec{.read = read_mode};
  return promised_for_workload(plan, target).registers;
}

}  // namespace

ValueType<std::vector<std::string>> a_consistency() {
  std::vector<std::string_view> known{strongest};
  for (const checker::SessionPromise& promise : checker::session_promises()) known.push_back(promise.name);
  for (const std::string_view model : checker::consistency_names()) known.push_back(model);
  const auto name = a_word("consistency model", known);
  const auto read = [name](const Setting& setting) -> std::vector<std::string> {
    if (setting.node.kind == YamlNode::Kind::scalar) return {name.read(setting)};
    std::vector<std::string> promises;
    for (const Setting& item : items_or_none_of(setting, "[read-your-writes, monotonic-reads]")) {
      const std::string promise = name.read(item);
      if (std::ranges::find(promises, promise) != promises.end()) {
        refuse(item, fmt::format("duplicate entry \"{}\"; remove one of them", promise));
      }
      if (is_of_transactions(promise) && std::ranges::any_of(promises, is_of_transactions)) {
        refuse(item, "only one transactional model is allowed; keep the strongest one that the target guarantees");
      }
      promises.push_back(promise);
    }
    return promises;
  };
  return {name | list_shape(name, true), read, yaml_list};
}

std::string why_meaningless(const std::string& promise, const Plan& plan) {
  const bool of_transactions = is_of_transactions(promise);
  const std::vector<std::string> judges = workloads::own_checks_of(plan.workload);
  const std::string_view judge = of_transactions ? workloads::TxnSpec::check : workloads::RegisterSpec::check;
  if (std::ranges::find(judges, judge) != judges.end()) return "";
  return fmt::format("{} applies only to {}, which the {} workload does not use; remove it", promise,
                     of_transactions ? "txn and list-append transactions" : "registers",
                     workloads::name_of(plan.workload));
}

Promised promised_in(const Plan& plan, const Target& target) {
  Promised promised = promised_for_workload(plan, target);
  promised.step_registers = promised_for_registers(target, "linearizable");
  return promised;
}

bool allows_stale_reads(const Target& target, const std::string& read_mode) {
  return !promised_for_registers(target, read_mode).empty();
}

}  // namespace ordeal::harness
