#include "harness/spec/target/limits_section.h"

#include <algorithm>

#include "harness/spec/plan/fault_values.h"
#include "harness/spec/plan/plan_sections.h"
#include "harness/spec/schema/units.h"
#include "harness/spec/target/pace.h"
#include "harness/spec/target/target_sections.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using std::chrono::nanoseconds;

void describe_volume(Keys& keys, Volume& volume) {
  keys.add("writes", volume.writes, an_integer(1, 1'000'000), "Number of writes", {.required = true});
  keys.add("value-bytes", volume.value_bytes, a_size(), "Size of their values",
           {.by_default = "any", .hidden = volume.value_bytes == 0});
}

void describe_calibration(Keys& keys, Calibration& calibration) {
  const auto add_time = [&](std::string_view name, nanoseconds& time, std::string_view help) {
    keys.add(name, time, a_duration(), help, {.by_default = "unknown", .hidden = time <= 0s});
    keys.reject_key_if(time > 1h, "the time is out of range; use at most 1h");
  };
  add_time("startup", calibration.startup, "Time until all nodes are ready and `setup` has finished");
  add_time("failover", calibration.failover, "Time from pausing the leader to the next successful write");
  keys.add("rate", calibration.rate, a_number(), "Successful writes per second from ten clients",
           {.by_default = "unknown", .hidden = calibration.rate <= 0});
  keys.reject_key_if(calibration.rate < 1, "the rate is out of range; use at least 1 write per second");
  for (std::size_t i = 0; i < sized_activities.size(); ++i) {
    Volume& volume = calibration.volumes.at(i);
    keys.add(sized_activities.at(i), volume, a_section<Volume>(describe_volume),
             "Writes that cause this [activity](#activities)", {.by_default = "unknown", .hidden = volume.writes == 0});
  }
}

Calibration calibration_of(const Setting& setting) {
  return is_the_word(setting, "off") ? Calibration() : a_section<Calibration>(describe_calibration).read(setting);
}

std::string excluded_fault_of(const Setting& item) {
  std::string kind = one_of(item, "fault", nemesis::kinds_of_faults());
  if (kind == "kill") refuse(item, "kill cannot be excluded; if nodes cannot restart, declare storage: memory");
  if (kind == "pause" || kind == "partition" || kind == "packets")
    refuse(item, kind + " cannot be excluded, because generated scenarios need it; write a plan without it instead");
  if (kind == "transfer" || kind == "membership")
    refuse(item, kind + " cannot be excluded here; remove its requests from the target file instead");
  return kind;
}

void describe_unsupported(Keys& keys, Target& target) {
  keys.add("workloads", target.unsupported_workloads, a_list(a_workload_name(), "[set, queue]", Items::any_number),
           "[Workloads](workloads.md) that the system cannot run, alone or in a mix");
  const auto fault = a_word("fault", nemesis::kinds_of_faults()).read_by(excluded_fault_of);
  keys.add(
      "faults", target.unsupported_faults, a_list(fault, "[io-error, disk-full]", Items::any_number),
      "[Faults](faults.md) to leave out, except `kill`, `pause`, `partition`, `packets`, `transfer` and `membership`");
}

std::uint64_t byte_count_of(const Setting& setting) {
  const auto plain = parse_decimal<std::uint64_t>(setting.node.text);
  return plain ? *plain : size_of(setting);
}

void describe_sizes(Keys& keys, Target& target) {
  const ValueType<std::uint64_t> bytes{a_size() | a_seed(), byte_count_of, size_text};
  Limits& limits = target.limits;
  if (keys.add("value-bytes", limits.value_bytes, bytes,
               "Largest value that the system accepts; ordeal uses at most 8 MiB. `0` turns padding off"))
    target.client.declares_padding = target.client.kind != ClientKind::adapter;
  keys.add("state-bytes", limits.state_bytes, bytes, "Largest total size of all live values; at least `64KiB`");
  keys.reject_key_if(limits.state_bytes < 64 << 10, "the size is out of range; use at least 64KiB");
  limits.value_bytes = std::min({limits.value_bytes, limits.state_bytes, Limits::largest_value});
}

bool matches_responses_by_position(const ClientSpec& client) {
  const ClientTemplates& templates = client.templates;
  return templates.protocol != Protocol::grpc && templates.protocol != Protocol::cli && !templates.reconnect;
}

void describe_growth(Keys& keys, GrowthAllowance& growth) {
  const auto count = an_integer(0, 1'000'000);
  keys.add("disk", growth.disk, a_size(), "Growth of the data directory beyond what `amplification` allows");
  keys.add("memory", growth.memory, a_size(), "Growth of memory beyond what `amplification` allows");
  keys.add("descriptors", growth.descriptors, count, "Growth of the number of file descriptors");
  keys.add("threads", growth.threads, count, "Growth of the number of threads");
  keys.add("amplification", growth.amplification, count,
           "Bytes of disk and memory that each byte of a request may occupy");
  keys.add("released-within", growth.released_within, a_duration(),
           "How long an idle node may take to release what it no longer needs");
  keys.add("ignore-files", growth.ignored_files, a_list(a_string(), "[logs, \"*.old\"]", Items::any_number),
           "Glob patterns, relative to `${data}`, for files and directories that do not count");
}

// A measurement only ever lengthens a default bound, so that a lucky one cannot cause a false alarm. It does so only up
// to a limit that the build cannot influence: half a minute, or the time that the file allows for a start.
void derive_timeouts(const YamlNode& root, const Calibration& measured, Target& target) {
  const nanoseconds limit = std::max<nanoseconds>(30s, target.ready_within);
  const YamlNode* ready = find(root, "ready");
  if (ready == nullptr || find(*ready, "within") == nullptr)
    target.ready_within = std::max(target.ready_within, 5 * measured.startup);
  if (find(root, "elects-within") == nullptr)
    target.elects_within = std::clamp(recovery_bound(measured), target.elects_within, limit);
  // Timeouts are usually random between T and 2T, and the first of two expires after 4/3 T on average.
  if (target.election_timeouts.empty() && measured.failover > 0s)
    target.election_timeouts[""] = std::clamp<nanoseconds>(measured.failover * 3 / 4, 50ms, 1min);
}

}  // namespace

void describe_limits(Keys& keys, Target& target) {
  const auto range = an_integer_range("number of nodes", 1, most_nodes);
  const auto list = a_list(an_integer(1, most_nodes), "[3, 5]");
  const Given nodes = keys.add("nodes", range | list,
                               "[Cluster sizes](#limits) that work, including spares, such as `3`, `3..5` or `[3, 5]`");
  if (nodes && nodes->node.kind == YamlNode::Kind::list) {
    for (const std::int64_t size : list.read(*nodes)) target.sizes.push_back(static_cast<int>(size));
    std::ranges::sort(target.sizes);
    target.nodes = {target.sizes.front(), target.sizes.back()};
  } else if (nodes) {
    target.nodes = range.read(*nodes);
  }
  keys.show(range.print(target.nodes));
  keys.add("growth", target.growth, a_section<GrowthAllowance>(describe_growth),
           "[How much resources may grow](#growth-allowances)");
  keys.add("storage", target.is_volatile, a_choice("storage", {{"disk", false}, {"memory", true}}),
           "With `memory`, the system [keeps nothing on disk](#limits)");
  if (keys.add("leases", target.always_reads_by_lease,
               a_choice("lease policy", {{"on-request", false}, {"always", true}}),
               "Whether only the read mode `lease` may rely on a lease, or every mode; it limits [clock "
               "faults](faults.md#clocks)",
               {.by_default = "unknown"}))
    target.reads_by_lease_only_on_request = !target.always_reads_by_lease;
  keys.add("quorums", target.has_flexible_quorums,
           a_choice("kind of quorum", {{"majority", false}, {"flexible", true}}),
           "With `flexible`, scenarios allow two of four voters to commit");
  keys.add("forwards-writes", target.forwards_writes, a_boolean(),
           "Whether followers [must accept writes](scenario.md#clients-and-watches) too");
  keys.add("self-contained", target.is_self_contained, a_boolean(),
           "Whether the server contacts only its peers, and [needs no namespaces](../guides/restricted-machines.md)");
  keys.add_section("unsupported", bound_to(describe_unsupported, target), "[What the system cannot do](#limits)");
  keys.add_section("limits", bound_to(describe_sizes, target),
                   "[How much data](#value-and-state-sizes) generated tests store");
  keys.add("pipelining", target.client.pipelining, a_boolean(),
           "Whether a connection can carry [several requests at a time](#pipelining)");
  // With another client this is no error, because a file may inherit the key and replace the client.
  target.client.pipelining &= matches_responses_by_position(target.client);
  if (keys.add("calibration", a_section<Calibration>(describe_calibration), "[Speed of the system](#calibration)",
               {.by_default = "measured", .word = "off"}))
    read_timing(keys.map().node, target);
}

void read_timing(const YamlNode& root, Target& target) {
  const YamlNode* calibration = find(root, "calibration");
  if (calibration == nullptr) return;
  target.calibration = calibration_of({*calibration, "calibration"});
  derive_timeouts(root, *target.calibration, target);
}

std::string to_yaml(const Calibration& calibration) {
  const std::string known = a_section<Calibration>(describe_calibration).print(calibration);
  return known == "{}" ? "off" : known;
}

Calibration parse_calibration(const std::string& yaml, const std::string& origin) {
  return calibration_of({parse_document(yaml, origin), ""});
}

}  // namespace ordeal::harness
