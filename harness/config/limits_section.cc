#include "harness/config/limits_section.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/config/fault_values.h"
#include "harness/config/pace.h"
#include "harness/config/plan_sections.h"
#include "harness/config/units.h"
#include "workloads/workload.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using std::chrono::nanoseconds;

Calibration calibration_of(const Setting& setting) {
  Calibration calibration;
  if (is_the_word(setting, "off")) return calibration;
  const Section section(setting, {"startup", "failover", "rate"});
  const auto time_of = [&](std::string_view key) {
    const auto value = section.find(key);
    const nanoseconds time = value ? duration_of(*value) : 0s;
    if (time > 1h) refuse(*value, "the time is out of range; use at most 1h");
    return time;
  };
  calibration.startup = time_of("startup");
  calibration.failover = time_of("failover");
  if (const auto rate = section.find("rate")) {
    calibration.rate = rate_of(*rate);
    if (calibration.rate < 1) refuse(*rate, "the rate is out of range; use at least 1 write per second");
  }
  return calibration;
}

void read_unsupported(const Setting& setting, Target& target) {
  const Section section(setting, {"workloads", "faults"});
  if (const auto list = section.find("workloads")) {
    std::vector<std::string_view> known;
    workloads::Workloads::for_each([&]<typename Spec>(std::type_identity<Spec>) { known.push_back(Spec::name); });
    for (const Setting& item : items_or_none_of(*list, "[set, queue]"))
      target.unsupported_workloads.push_back(one_of(item, "workload", known));
  }
  const auto list = section.find("faults");
  if (!list) return;
  for (const Setting& item : items_or_none_of(*list, "[io-error, disk-full]")) {
    const std::string kind = one_of(item, "fault", nemesis::kinds_of_faults());
    if (kind == "kill") refuse(item, "kill cannot be excluded; if nodes cannot restart, declare storage: memory");
    if (kind == "pause" || kind == "partition" || kind == "packets")
      refuse(item, kind + " cannot be excluded, because generated scenarios need it; write a plan without it instead");
    if (kind == "transfer" || kind == "membership")
      refuse(item, kind + " cannot be excluded here; remove its requests from the target file instead");
    target.unsupported_faults.push_back(kind);
  }
}

std::uint64_t byte_count_of(const Setting& setting) {
  const auto plain = parse_decimal<std::uint64_t>(setting.node.text);
  return plain ? *plain : size_of(setting);
}

void read_sizes(const Setting& setting, Target& target) {
  const Section section(setting, {"value-bytes", "state-bytes"});
  Limits& limits = target.limits;
  if (const auto value = section.find("value-bytes")) {
    limits.value_bytes = byte_count_of(*value);
    if (target.client.kind != ClientKind::adapter) target.client.declares_padding = true;
  }
  if (const auto state = section.find("state-bytes")) {
    limits.state_bytes = byte_count_of(*state);
    if (limits.state_bytes < 64 << 10) refuse(*state, "the size is out of range; use at least 64KiB");
  }
  limits.value_bytes = std::min({limits.value_bytes, limits.state_bytes, Limits::largest_value});
}

bool matches_responses_by_position(const ClientSpec& client) {
  const ClientTemplates& templates = client.templates;
  return templates.protocol != Protocol::grpc && templates.protocol != Protocol::cli && !templates.reconnect;
}

void read_growth(const Setting& setting, GrowthAllowance& growth) {
  const Section section(
      setting, {"disk", "memory", "descriptors", "threads", "amplification", "released-within", "ignore-files"});
  const auto read_count = [&](std::string_view key, std::uint64_t& count) {
    if (const auto value = section.find(key)) count = static_cast<std::uint64_t>(whole_number_of(*value, 0, 1'000'000));
  };
  if (const auto disk = section.find("disk")) growth.disk = size_of(*disk);
  if (const auto memory = section.find("memory")) growth.memory = size_of(*memory);
  read_count("descriptors", growth.descriptors);
  read_count("threads", growth.threads);
  read_count("amplification", growth.amplification);
  if (const auto within = section.find("released-within")) growth.released_within = duration_of(*within);
  if (const auto files = section.find("ignore-files")) {
    for (const Setting& item : items_or_none_of(*files, "[logs, \"*.old\"]"))
      growth.ignored_files.push_back(text_of(item));
  }
}

// A measurement only ever lengthens a default bound, so that a lucky one cannot cause a false alarm.
void derive_timeouts(const YamlNode& root, const Calibration& measured, Target& target) {
  const YamlNode* ready = find(root, "ready");
  if (ready == nullptr || find(*ready, "within") == nullptr)
    target.ready_within = std::max(target.ready_within, 5 * measured.startup);
  if (find(root, "elects-within") == nullptr)
    target.elects_within = std::max(target.elects_within, recovery_bound(measured));
  // Timeouts are usually random between T and 2T, and the first of two expires after 4/3 T on average.
  if (target.election_timeouts.empty() && measured.failover > 0s)
    target.election_timeouts[""] = std::clamp<nanoseconds>(measured.failover * 3 / 4, 50ms, 1min);
}

}  // namespace

void read_limits(const Section& section, Target& target) {
  if (const auto nodes = section.find("nodes"))
    read_value(*nodes, {.name = "nodes", .noun = "number of nodes", .most = most_nodes}, 0, target.nodes);
  if (const auto growth = section.find("growth")) read_growth(*growth, target.growth);
  if (const auto storage = section.find("storage"))
    target.is_volatile = one_of(*storage, "storage", {"disk", "memory"}) == "memory";
  if (const auto unsupported = section.find("unsupported")) read_unsupported(*unsupported, target);
  if (const auto limits = section.find("limits")) read_sizes(*limits, target);
  // With another client this is no error, because a file may inherit the key and replace the client.
  if (const auto pipelining = section.find("pipelining"))
    target.client.pipelining = truth_of(*pipelining) && matches_responses_by_position(target.client);
}

void read_timing(const YamlNode& root, Target& target) {
  const YamlNode* calibration = find(root, "calibration");
  if (calibration == nullptr) return;
  target.calibration = calibration_of({*calibration, "calibration"});
  derive_timeouts(root, *target.calibration, target);
}

std::string to_yaml(const Calibration& calibration) {
  std::vector<std::string> known;
  if (calibration.startup > 0s) known.push_back("startup: " + plan_duration(calibration.startup));
  if (calibration.failover > 0s) known.push_back("failover: " + plan_duration(calibration.failover));
  if (calibration.rate > 0) known.push_back(fmt::format("rate: {}", calibration.rate));
  return known.empty() ? "off" : fmt::format("{{{}}}", fmt::join(known, ", "));
}

Calibration parse_calibration(const std::string& yaml, const std::string& origin) {
  return calibration_of({parse_document(yaml, origin), ""});
}

}  // namespace ordeal::harness
