#include "harness/config/plan.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/config/aliases.h"
#include "harness/config/behaviors_section.h"
#include "harness/config/fault_values.h"
#include "harness/config/input_file.h"
#include "harness/config/nemesis_section.h"
#include "harness/config/pace.h"
#include "harness/config/path_setting.h"
#include "harness/config/plain_text.h"
#include "harness/config/plan_sections.h"
#include "harness/config/promise_section.h"
#include "harness/config/reader.h"
#include "harness/config/timeouts.h"
#include "harness/config/workload_section.h"

namespace ordeal::harness {
namespace {

constexpr std::int64_t most_clients = 10'000;
constexpr std::int64_t most_value_bytes = 1'000'000;
// What `auto` means for a fast target.
constexpr std::chrono::seconds auto_duration{10}, auto_recovery{30};
constexpr nemesis::DurationRange auto_timeout{std::chrono::milliseconds(100), std::chrono::seconds(3)};
constexpr const char* steady_leader = "steady-leader";  // a check that affects the verdict only if the plan names it

// Accepts [user@a, b, "ssh://c:2222"]: any destinations of ssh, each only once.
std::vector<std::string> hosts_of(const Setting& setting) {
  if (setting.node.kind == YamlNode::Kind::null) return {};
  constexpr std::string_view allowed =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.@:/%[]+";  // nothing that is special to a shell
  std::vector<std::string> hosts;
  for (const Setting& item : items_or_none_of(setting, "[user@a, user@b, user@c]")) {
    const std::string host = text_of(item);
    if (host.front() == '-' || host.find_first_not_of(allowed) != std::string::npos) {
      refuse(item,
             fmt::format("invalid SSH destination {}; use user@host, or a Host from ~/.ssh/config", described(item)));
    }
    if (std::ranges::find(hosts, host) != hosts.end()) {
      refuse(item, fmt::format("duplicate host \"{}\"; each host runs one node", host));
    }
    hosts.push_back(host);
  }
  return hosts;
}

// Accepts 5, or 3..5.
void read_nodes(const Setting& setting, Plan& plan) {
  if (setting.node.text.find("..") == std::string::npos) {
    plan.nodes = static_cast<int>(whole_number_of(setting, 1, most_nodes));
    return;
  }
  nemesis::Range<int> range;
  read_value(setting, {.name = "nodes", .noun = "number of nodes", .most = most_nodes}, 0, range);
  plan.nodes = range.least;
  if (range.most > range.least) plan.most_nodes = range.most;
}

std::vector<std::string> checks_of(const Setting& setting, const std::vector<std::string>& known) {
  std::vector<std::string> checks;
  for (const Setting& item : items_of(setting, "[linearizable, liveness]")) {
    const std::string check = one_of(item, "check", {known.begin(), known.end()});
    if (std::ranges::find(checks, check) != checks.end()) {
      refuse(item, fmt::format("duplicate entry \"{}\"; remove one of them", check));
    }
    checks.push_back(check);
  }
  return checks;
}

// Accepts 12, or 2n, which means two for each node.
int clients_of(const Setting& setting, int nodes) {
  YamlNode number = setting.node;
  const bool for_each_node = number.text.size() > 1 && number.text.ends_with('n');
  if (for_each_node) number.text.pop_back();
  const int factor = for_each_node ? nodes : 1;
  return factor * static_cast<int>(whole_number_of({number, setting.path}, 1, most_clients / factor));
}

std::map<std::string, std::string> knobs_of(const Setting& setting) {
  std::map<std::string, std::string> knobs;
  if (setting.node.kind == YamlNode::Kind::null) return knobs;
  if (setting.node.kind != YamlNode::Kind::map)
    refuse(setting, "expected a map from the target's knobs to choices, such as {snapshots: often}");
  for (const Entry& entry : setting.node.entries) knobs[entry.key] = text_of(setting_of(setting, entry));
  return knobs;
}

// Scales what the plan leaves unset or sets to `auto`.
void scale_to_pace(const YamlNode& root, const Pace& pace, Plan& plan) {
  const auto is_open = [&](std::initializer_list<std::string_view> path) {
    const YamlNode* node = &root;
    for (const std::string_view key : path) node = node == nullptr ? nullptr : find(*node, key);
    return node == nullptr || node->text == "auto";
  };
  if (nemesis::NemesisSpec& faults = plan.nemesis; !faults.faults.empty()) {
    if (is_open({"nemesis", "interval"}) && !faults.episodes) faults.interval = pace.stretch(faults.interval);
    if (is_open({"nemesis", "duration"})) faults.lasting = pace.stretch(faults.lasting, plan.duration / 3);
  }
  if (is_open({"rate"}) && !plan.any_workload) plan.rate = pace.max_rate;
  if (is_open({"timeout"}))
    plan.timeout = {pace.request_timeout(plan.timeout.least), pace.request_timeout(pace.stretch(plan.timeout.most))};
  if (is_open({"availability", "within"})) plan.availability_within = std::max(plan.availability_within, pace.recovery);
  if (is_open({"recovery", "within"})) plan.recovery_within = std::max(plan.recovery_within, pace.recovery);
}

Plan read_plan(const Setting& setting, const Pace& pace) {
  const Section section(setting,
                        {"name",        "target",       "hosts",    "nodes",   "spares",      "duration",
                         "seed",        "clients",      "rate",     "bursts",  "value-bytes", "client-behaviors",
                         "timeout",     "pin",          "workload", "nemesis", "knobs",       "checks",
                         "consistency", "availability", "recovery", "check"});
  Plan plan;
  plan.name = run_name_of(
      section.require("name", "specify a name for the plan's directory in the store, such as name: quickstart"));
  if (const auto target = section.find("target")) plan.target = name_or_path_of(*target);
  read_cluster(section, plan);
  if (const auto duration = section.find("duration"))
    plan.duration = is_the_word(*duration, "auto") ? pace.load_duration(auto_duration) : duration_of(*duration);
  if (const auto seed = section.find("seed")) plan.seed = seed_of(*seed);
  read_load(section, plan);
  const auto nemesis = section.find("nemesis");
  if (nemesis && nemesis->node.kind != YamlNode::Kind::null) {
    plan.nemesis = read_nemesis(*nemesis, {plan.duration, plan.nodes, plan.spares});
  }
  if (!section.find("timeout")) {
    const std::chrono::nanoseconds usual = usual_timeout(plan.nemesis);
    plan.timeout = {usual, usual};
  }
  if (const auto knobs = section.find("knobs")) plan.knobs = knobs_of(*knobs);
  for (const nemesis::FaultSpec& fault : plan.nemesis.faults) require_sound_leases(*nemesis, plan, fault);
  read_checks(section, plan);
  scale_to_pace(setting.node, pace, plan);
  return plan;
}

// Recognises other kinds of files by a key that only they have, to say so.
void refuse_other_files(const YamlNode& root, const std::string& file) {
  const std::string shown = quotable_path(file);
  const std::pair<std::string_view, std::string> others[] = {
      {"binary", "this is a target file, not a plan; refer to it from a plan with target: " + shown},
      {"extends", "this is a target file, not a plan; refer to it from a plan with target: " + shown},
      {"steps", "this is a scenario, not a plan; run it with: ordeal scenario " +
                    quotable_path(std::filesystem::path(file).stem())},
      {"verdict", "this is the result of a run, not a plan; use plan.yaml in the same directory"},
  };
  for (const auto& [key, what] : others) {
    if (find(root, key) != nullptr && find(root, "nemesis") == nullptr) refuse({file, 0, 0}, "", what);
  }
}

}  // namespace

// The name is also that of the folder in the store, so it must have no slash, not be hidden, and not be `latest`, which
// is a link.
std::string run_name_of(const Setting& setting) {
  constexpr std::string_view allowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
  constexpr std::size_t longest = 100;
  const std::string name = text_of(setting);
  const std::string shown = described(setting);
  constexpr std::string_view cure = "use up to 100 letters, digits, '-', '_' and '.', and do not start with '.'";
  if (name.find_first_not_of(allowed) != std::string::npos || name.front() == '.' || name.size() > longest) {
    refuse(setting, fmt::format("{} is not a valid directory name for the store; {}", shown, cure));
  }
  if (name == "latest")
    refuse(setting, fmt::format("{} is reserved for the store's link to the latest run; choose another name", shown));
  return name;
}

void read_cluster(const Section& section, Plan& plan) {
  const auto hosts = section.find("hosts"), nodes = section.find("nodes"), spares = section.find("spares");
  if (hosts) plan.hosts = hosts_of(*hosts);
  if (nodes) read_nodes(*nodes, plan);
  const int count = static_cast<int>(plan.hosts.size());
  const bool by_hosts = count > 0 && !nodes;
  if (spares) {
    const std::string why_most = by_hosts ? "at least one host must run a regular node"
                                          : fmt::format("nodes and spares together are limited to {}", most_nodes);
    const int most = by_hosts ? count - 1 : most_nodes - plan.most_nodes.value_or(plan.nodes);
    plan.spares = static_cast<int>(whole_number_of(*spares, 0, most, why_most));
  }
  if (by_hosts) plan.nodes = count - plan.spares;
  // A host runs one node, since all nodes use the same ports.
  const int needed = plan.most_nodes.value_or(plan.nodes) + plan.spares;
  if (count == 0 || needed <= count) return;
  refuse(*nodes,
         fmt::format("{} nodes{} need one host each, but the plan lists only {}; set nodes: {}, or add hosts", needed,
                     plan.spares > 0 ? " (including spares)" : "", count, std::max(count - plan.spares, 1)));
}

void read_load(const Section& section, Plan& plan) {
  if (const auto clients = section.find("clients")) plan.clients = clients_of(*clients, plan.nodes);
  if (const auto rate = section.find("rate")) plan.rate = rate_of(*rate);
  if (const auto bursts = section.find("bursts")) plan.bursts = bursts_of(*bursts);
  if (const auto bytes = section.find("value-bytes")) {
    plan.value_bytes = static_cast<std::uint64_t>(whole_number_of(*bytes, 0, most_value_bytes));
  }
  if (const auto behaviors = section.find("client-behaviors")) plan.behaviors = behaviors_of(*behaviors);
  if (const auto timeout = section.find("timeout"))
    plan.timeout = is_the_word(*timeout, "auto") ? auto_timeout : duration_range_of(*timeout);
  const auto pin = section.find("pin");
  // null or an empty text: the clients are spread over all nodes.
  const bool spread = !pin || pin->node.kind == YamlNode::Kind::null || is_the_word(*pin, "");
  if (!spread) plan.pin = is_the_word(*pin, pin_to_leader) ? pin_to_leader : node_of(*pin, plan.nodes);
  if (const auto workload = section.find("workload")) {
    plan.any_workload = is_any_workload(*workload);
    if (!plan.any_workload) plan.workload = read_workload(*workload, plan.clients);
  }
}

void read_checks(const Section& section, Plan& plan) {
  plan.checks = workloads::checks_of(plan.workload);
  if (const auto checks = section.find("checks")) {
    std::vector<std::string> known = plan.checks;
    known.emplace_back(steady_leader);
    plan.checks = checks_of(*checks, known);
  }
  if (const auto promises = section.find("consistency")) {
    plan.promises = promises_of(*promises);
    for (const std::string& promise : plan.promises) {
      const std::string why = why_meaningless(promise, plan);
      if (!why.empty() && !plan.any_workload) refuse(*promises, why);
    }
  }
  if (const auto availability = section.find("availability")) {
    const Section within(*availability, {"within"});
    const auto bound = within.find("within");
    plan.any_availability = bound && bound->node.text == "any";
    if (bound && !plan.any_availability) plan.availability_within = duration_of(*bound);
  }
  if (const auto recovery = section.find("recovery")) {
    const Section within(*recovery, {"within"});
    if (const auto bound = within.find("within"))
      plan.recovery_within = is_the_word(*bound, "auto") ? auto_recovery : duration_of(*bound);
  }
  if (const auto check = section.find("check")) {
    const Section limits(*check, {"time-limit", "memory-limit"});
    if (const auto time = limits.find("time-limit")) plan.check_time_limit = duration_of(*time);
    if (const auto memory = limits.find("memory-limit")) plan.check_memory_limit = size_of(*memory);
  }
}

void require_sound_leases(const Setting& setting, const Plan& plan, const nemesis::FaultSpec& fault) {
  const std::string& mode = workloads::read_mode_of(plan.workload);
  const auto* clock = std::get_if<nemesis::ClockSpec>(&fault.what);
  if (mode != "lease" && mode != "any") return;
  if (clock == nullptr || clock->clocks == std::vector{nemesis::AffectedClock::wall}) return;
  refuse(setting,
         "lease reads rely on the monotonic clock, so this clock fault could cause stale reads in a correct system; "
         "set clocks: [wall] in the clock fault, or workload.read: linearizable");
}

Plan parse_plan(std::string_view yaml, const std::string& file, const std::vector<std::string>& overrides) {
  return parse_plan(yaml, file, overrides, Pace());
}

Plan parse_plan(std::string_view yaml, const std::string& file, const std::vector<std::string>& overrides,
                const Pace& pace) {
  YamlNode root = with_current_names(parse_document(yaml, file), AliasScope::plan);
  if (root.kind == YamlNode::Kind::null)
    refuse(root.place, "", "the file is empty; a plan needs at least a name, such as name: quickstart");
  if (root.kind != YamlNode::Kind::map) {
    refuse({root, ""}, fmt::format("expected a plan, got {}; use keys and values, such as name: quickstart",
                                   described({root, ""})));
  }
  refuse_other_files(root, file);
  for (const std::string& path_and_value : overrides) apply_override(root, path_and_value);
  return read_plan({root, ""}, pace);
}

Plan load_plan(const std::filesystem::path& file, const std::vector<std::string>& overrides) {
  return parse_plan(read_input_file(file, "plan"), file.string(), overrides);
}

std::filesystem::path find_plan(const std::string& name, const std::filesystem::path& config_folder) {
  std::error_code ignored;
  if (name.empty() || name.ends_with(".yml") || std::filesystem::is_regular_file(name, ignored)) return name;
  return find_named_file(name, {"configs", config_folder}, "plan");
}

}  // namespace ordeal::harness
