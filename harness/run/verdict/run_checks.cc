#include "harness/run/verdict/run_checks.h"

#include <algorithm>

#include "checker/pipeline/check_kind.h"
#include "checker/status/status_check.h"
#include "harness/run/load/reply_check.h"
#include "workloads/mixed.h"

namespace ordeal::harness {

using checker::CheckKind;

std::vector<checker::CheckSpec> history_checks(const std::vector<std::string>& names, const Promised& promised) {
  std::vector<checker::CheckSpec> specs;
  specs.push_back({.name = ReplyCheck::name, .event_check = [] { return std::make_unique<ReplyCheck>(); }});
  for (const std::string& name : names) {
    if (checker::check_kind(name) != CheckKind::operations) continue;
    checker::CheckSpec spec = checker::run_check(name, promised.registers, promised.transactions);
    spec.selects = [name](const checker::Event& event) {  // each workload of a mix is checked separately
      const std::string_view owner = workloads::check_of_event(event);
      return owner.empty() || owner == name;
    };
    specs.insert(spec.model ? specs.begin() : specs.end(), spec);
  }
  if (const auto status = std::ranges::find(names, CheckKind::status, checker::check_kind); status != names.end()) {
    specs.push_back({.name = *status, .event_check = [] { return std::make_unique<checker::StatusCheck>(); }});
  }
  return specs;
}

}  // namespace ordeal::harness
