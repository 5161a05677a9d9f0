#include "harness/spec/plan/plan.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "harness/spec/plan/consistency_section.h"
#include "harness/spec/plan/fault_values.h"
#include "harness/spec/plan/nemesis_section.h"
#include "harness/spec/plan/plan_sections.h"
#include "harness/spec/plan/timeouts.h"
#include "harness/spec/schema/input_file.h"
#include "harness/spec/schema/path_setting.h"
#include "harness/spec/schema/plain_text.h"
#include "harness/spec/target/pace.h"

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

void describe_bursts(Keys& keys, Bursts& bursts) {
  keys.add("duration", bursts.lasting, a_duration_range(), "How long the clients send requests");
  keys.add("gap", bursts.apart, a_duration_range(), "How long all clients are idle before they resume together");
}

Shape any_check() {
  static const std::set<std::string> names = [] {
    std::set<std::string> all{steady_leader};
    const auto add = [&](const std::vector<std::string>& checks) { all.insert(checks.begin(), checks.end()); };
    workloads::Workloads::for_each([&]<typename Spec>(std::type_identity<Spec>) { add(workloads::checks_of(Spec())); });
    return all;
  }();
  return a_word("check", {names.begin(), names.end()});
}

std::vector<std::string> checks_of(const Setting& setting, std::vector<std::string> known) {
  known.emplace_back(steady_leader);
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

std::map<std::string, std::string> knob_choices_of(const Setting& setting) {
  std::map<std::string, std::string> knobs;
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

void describe_plan(Keys& keys, Plan& plan, const Pace& pace) {
  keys.add(
      "name", plan.name, a_string(run_name_of),
      "Name of the plan's directory in the store: letters, digits, `-`, `_` and `.`",
      {.hint = "specify a name for the plan's directory in the store, such as name: quickstart", .required = true});
  keys.add("target", plan.target, a_string(name_or_path_of),
           "System under test: a name from `ordeal list targets`, or a path that contains a slash or ends in .yaml");
  describe_cluster(keys, plan);
  keys.add("duration", plan.duration, a_duration(),
           "How long the workload runs while faults are injected; `auto` is 10s, or longer on a slow target",
           {.word = "auto"});
  if (keys.has_word()) plan.duration = pace.load_duration(auto_duration);
  keys.add("seed", plan.seed, a_seed(), "Seed for the fault schedule and the workload",
           {.by_default = "random, and printed"});
  describe_load(keys, plan);
  const auto faults = [&](Keys& inner) {
    describe_nemesis(inner, plan.nemesis, {plan.duration, plan.nodes, plan.spares});
  };
  if (const Given given =
          keys.add_section("nemesis", faults, "Faults and their timing", {.block = true, .nullable = true})) {
    for (const nemesis::FaultSpec& fault : plan.nemesis.faults) require_sound_leases(*given, plan, fault);
  }
  if (keys.is_reading() && !keys.has("timeout")) plan.timeout.least = plan.timeout.most = usual_timeout(plan.nemesis);
  const Given knobs =
      keys.add("knobs", map_shape(a_string()),
               "Choices for the knobs that the target file defines, such as `{timing: fast}`", {.nullable = true});
  if (knobs) plan.knobs = knob_choices_of(*knobs);
  keys.show(plan.knobs.empty() ? "{}" : yaml_block(knob_entries(plan)));
  describe_checks(keys, plan);
}

// Recognises other kinds of files by a key that only they have, to say so.
void refuse_other_files(const YamlNode& root, const std::string& file) {
  const std::string shown = quotable_path(file);
  const std::pair<std::string_view, std::string> others[] = {
      {"binary", "this is a target file, not a plan; refer to it from a plan with target: " + shown},
      {"extends", "this is a target file, not a plan; refer to it from a plan with target: " + shown},
      {"steps", "this is a scenario, not a plan; run it with: ordeal run " + shown},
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

YamlEntries knob_entries(const Plan& plan) {
  YamlEntries entries;
  for (const auto& [knob, choice] : plan.knobs) entries.push_back(yaml_scalar(knob) + ": " + yaml_scalar(choice));
  return entries;
}

void describe_cluster(Keys& keys, Plan& plan) {
  keys.add("hosts", plan.hosts, a_list(a_string(), "", Items::any_number).read_by(hosts_of),
           "SSH destinations, one per node, such as `[user@a, user@b, user@c]`; if empty, all nodes run locally",
           {.nullable = true});
  const auto range = an_integer_range("number of nodes", 1, most_nodes);
  if (const Given nodes = keys.add(
          "nodes", range, "Number of nodes, named n1, n2, ...; in a plan, a range such as 3..5 lets the seed choose",
          {.always = true})) {
    if (nodes->node.text.find("..") == std::string::npos) whole_number_of(*nodes, 1, most_nodes);  // for its messages
    const auto [least, most] = range.read(*nodes);
    plan.nodes = least;
    if (most > least) plan.most_nodes = most;
  }
  const int count = static_cast<int>(plan.hosts.size()), largest = plan.most_nodes.value_or(plan.nodes);
  keys.show(range.print({plan.nodes, largest}));
  const bool by_hosts = keys.is_reading() && count > 0 && !keys.has("nodes");
  const std::string why_most = by_hosts ? "at least one host must run a regular node"
                                        : fmt::format("nodes and spares together are limited to {}", most_nodes);
  const int most_spares = by_hosts ? count - 1 : most_nodes - (keys.is_reading() ? largest : 1);
  keys.add("spares", plan.spares, an_integer(0, most_spares, why_most),
           "Number of extra nodes that start only when a membership change adds them");
  if (by_hosts) plan.nodes = count - plan.spares;
  // A host runs one node, since all nodes use the same ports.
  if (count == 0 || largest + plan.spares <= count) return;
  keys.reject({"nodes"},
              fmt::format("{} nodes{} need one host each, but the plan lists only {}; set nodes: {}, or add hosts",
                          largest + plan.spares, plan.spares > 0 ? " (including spares)" : "", count,
                          std::max(count - plan.spares, 1)));
}

void describe_load(Keys& keys, Plan& plan) {
  const Shape per_node(Shape::Kind::scalar, "number per node", R"("type":"string","pattern":"^[0-9]+n$")");
  const Given clients = keys.add("clients", an_integer(1, most_clients) | per_node,
                                 "Number of clients, each running one operation at a time; 2n means two per node");
  if (clients) plan.clients = clients_of(*clients, plan.nodes);
  keys.show(std::to_string(plan.clients));
  keys.add("rate", plan.rate, a_number(), "Total operations per second across all clients; 0 means no limit");
  keys.add("bursts", plan.bursts, a_section<Bursts>(describe_bursts),
           "Alternate between [load and idle time](plan.md#shaping-the-load)", {.word = "none"});
  keys.add("value-bytes", plan.value_bytes, an_integer(0, most_value_bytes),
           "Pad written values with zeros to this length; an adapter must declare `padding`");
  keys.add("client-behaviors", plan.behaviors, a_behavior_list(),
           "List of `retry`, `pipeline` and `abandon`; `auto` is none, or a random choice if the workload is `any`",
           {.word = "auto"});
  keys.add("timeout", plan.timeout, a_duration_range(),
           "Request timeout; a range such as 100ms..3s gives each client its own. If unset, it grows to outlast the "
           "plan's longest pause, up to 10s",
           {.word = "auto"});
  if (keys.has_word()) plan.timeout = auto_timeout;
  const auto pin_of = [&](const Setting& pin) {
    return is_the_word(pin, "") || is_the_word(pin, pin_to_leader) ? pin.node.text : node_of(pin, plan.nodes);
  };
  keys.add("pin", plan.pin, a_string(pin_of),
           "Send all requests to this node, or with `leader` to the nodes that claim to lead, instead of to all nodes",
           {.nullable = true});
  describe_workload(keys, plan);
}

void describe_checks(Keys& keys, Plan& plan) {
  if (keys.is_reading()) plan.checks = workloads::checks_of(plan.workload);
  const Given checks = keys.add("checks", list_shape(any_check()), "Checks to run",
                                {.by_default = "all standard checks for the workload"});
  if (checks) plan.checks = checks_of(*checks, plan.checks);
  keys.show(yaml_list(plan.checks));
  keys.add("consistency", plan.promises, a_consistency(),
           "Consistency models to check, such as sequential or snapshot-isolation; if empty, the target file decides");
  for (const std::string& promise : plan.promises) {
    const std::string why = why_meaningless(promise, plan);
    keys.reject_key_if(!why.empty() && !plan.any_workload, why);
  }
  const auto availability = [&](Keys& inner) {
    inner.add("within", plan.availability_within, a_duration(),
              "How long writes may keep failing while a majority is connected. Use several election timeouts, or `any` "
              "for the target's `elects-within`",
              {.word = "any"});
    plan.any_availability |= inner.has_word();
    if (plan.any_availability) inner.show("any");
  };
  keys.add_section("availability", availability, "[Bound](plan.md#checks-and-limits) of the availability check");
  const auto recovery = [&](Keys& inner) {
    inner.add("within", plan.recovery_within, a_duration(),
              "How soon every node must serve a read after all faults are healed", {.word = "auto"});
    if (inner.has_word()) plan.recovery_within = auto_recovery;
  };
  keys.add_section("recovery", recovery, "[Bound](plan.md#checks-and-limits) of the liveness check");
  const auto limits = [&](Keys& inner) {
    inner.add("time-limit", plan.check_time_limit, a_duration(), "Time limit of the checker");
    inner.add("memory-limit", plan.check_memory_limit, a_size(), "Memory limit of the checker");
  };
  keys.add_section("check", limits, "Time and memory limits of the checker; if it exceeds one, the verdict is unknown");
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
  YamlNode root = parse_document(yaml, file);
  if (root.kind == YamlNode::Kind::null)
    refuse(root.place, "", "the file is empty; a plan needs at least a name, such as name: quickstart");
  if (root.kind != YamlNode::Kind::map) {
    refuse({root, ""}, fmt::format("expected a plan, got {}; use keys and values, such as name: quickstart",
                                   described({root, ""})));
  }
  refuse_other_files(root, file);
  for (const std::string& path_and_value : overrides) apply_override(root, path_and_value);
  Plan plan;
  Keys::read({root, ""}, [&](Keys& keys) { describe_plan(keys, plan, pace); });
  scale_to_pace(root, pace, plan);
  return plan;
}

std::string to_yaml(const Plan& plan) {
  return fmt::format(
      "{}\n", fmt::join(Keys::print([copy = plan](Keys& keys) mutable { describe_plan(keys, copy, Pace()); }), "\n"));
}

const Shape& plan_shape() {
  static const Shape shape =
      Keys::expand(section_shape([plan = Plan()](Keys& keys) mutable { describe_plan(keys, plan, Pace()); }));
  return shape;
}

Plan load_plan(const std::filesystem::path& file, const std::vector<std::string>& overrides) {
  return parse_plan(read_input_file(file, "plan"), file.string(), overrides);
}

std::filesystem::path find_plan(const std::string& name, const std::filesystem::path& config_directory) {
  std::error_code ignored;
  if (name.empty() || name.ends_with(".yml") || std::filesystem::is_regular_file(name, ignored)) return name;
  return find_named_file(name, {"configs", config_directory}, "plan");
}

}  // namespace ordeal::harness
