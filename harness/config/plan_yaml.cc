#include <fmt/format.h>
#include <fmt/ranges.h>

#include "harness/config/fault_values.h"
#include "harness/config/nemesis_section.h"
#include "harness/config/plan.h"
#include "harness/config/units.h"
#include "harness/config/workload_section.h"

namespace ordeal::harness {
namespace {

// Writes a scalar that will be read back as the same text. Quotes everything that is not obviously safe.
std::string scalar(const std::string& text) {
  constexpr std::string_view harmless = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/_.-";
  const bool letter_first = !text.empty() && harmless.find(text.front()) < 52;
  const bool null = text == "null" || text == "Null" || text == "NULL";
  if (letter_first && !null && text.find_first_not_of(harmless) == std::string::npos) return text;
  std::string quoted;
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (byte < 0x20 || byte == 0x7F) {
      quoted += fmt::format("\\x{:02x}", byte);
    } else {
      if (c == '"' || c == '\\') quoted += '\\';
      quoted += c;
    }
  }
  return '"' + quoted + '"';
}

std::string hosts_yaml(const std::vector<std::string>& hosts) {
  std::string text;
  for (const std::string& host : hosts) text += (text.empty() ? "" : ", ") + scalar(host);
  return fmt::format("hosts: [{}]\n", text);
}

std::string knobs_yaml(const std::map<std::string, std::string>& knobs) {
  std::string text;
  for (const auto& [knob, choice] : knobs) text += fmt::format("  {}: {}\n", scalar(knob), scalar(choice));
  return knobs.empty() ? "knobs: {}\n" : "knobs:\n" + text;
}

}  // namespace

std::string to_yaml(const Plan& plan) {
  std::string text = fmt::format("name: {}\ntarget: {}\n{}nodes: {}\nspares: {}\nduration: {}\n", scalar(plan.name),
                                 scalar(plan.target), hosts_yaml(plan.hosts),
                                 value_text(nemesis::Range<int>{plan.nodes, plan.most_nodes.value_or(plan.nodes)}),
                                 plan.spares, plan_duration(plan.duration));
  if (plan.seed) text += fmt::format("seed: {}\n", *plan.seed);
  text +=
      fmt::format("clients: {}\nrate: {}\nbursts: {}\nvalue-bytes: {}\ntimeout: {}\npin: {}\n", plan.clients, plan.rate,
                  bursts_text(plan.bursts), plan.value_bytes, value_text(plan.timeout), scalar(plan.pin));
  text += plan.any_workload ? "workload:\n  name: any\n" : workload_yaml(plan.workload);
  text += nemesis_yaml(plan.nemesis) + knobs_yaml(plan.knobs);
  text +=
      fmt::format("checks: [{}]\nconsistency: [{}]\n", fmt::join(plan.checks, ", "), fmt::join(plan.promises, ", "));
  text += fmt::format("availability: {{within: {}}}\n",
                      plan.any_availability ? "any" : plan_duration(plan.availability_within));
  text += fmt::format("recovery: {{within: {}}}\n", plan_duration(plan.recovery_within));
  return text + fmt::format("check: {{time-limit: {}, memory-limit: {}}}\n", plan_duration(plan.check_time_limit),
                            size_text(plan.check_memory_limit));
}

}  // namespace ordeal::harness
