// Ends a run with service: each group must accept a write, and then return it.

#include <fmt/format.h>

#include "harness/run/executor/service.h"
#include "harness/spec/target/client_abilities.h"
#include "harness/text/quantities.h"

namespace ordeal::harness {

FinalWrites Service::await_final_writes(const std::vector<std::string>& keys, const std::string& unhealed) const {
  const std::string no_quorum = "too few of its voters are running with intact files and a settled membership";
  FinalWrites writes{.excuse = unhealed};
  if (connected_majority(membership_.voters(), membership_.failed_nodes(), {}).empty() ||
      !membership_.are_healthy(run_.clients.other_quorums()))
    writes.excuse = no_quorum;
  if (const std::string why = why_not_able(run_.target.client, "write", ""); !why.empty()) {
    writes.not_checked = {"no write was sent after the load, because the client " + why};
    return writes;
  }
  // Some targets accept only integers as keys, which is all that a plan's load needs.
  const std::string probe_keys[] = {std::string(probe_key), "999999999"};
  std::uint64_t without_keys = 0;
  for (const auto& [group, quorums, views] : run_.clients.listed_groups()) {
    if (!can_write_to(group)) {
      ++without_keys;
    } else if (write_and_read(&group, std::span(probe_keys).first(1), writes)) {
      ++writes.accepted;
    } else {
      writes.excuse = !unhealed.empty() || membership_.are_healthy(quorums) ? unhealed : no_quorum;
      return writes;
    }
  }
  if (without_keys > 0)
    writes.not_checked.push_back(counted(without_keys, "group") + " with unknown keys may have received no write");
  if (writes.accepted == 0 && write_and_read(nullptr, probe_keys, writes)) ++writes.accepted;
  // A target may have shards that its file does not describe.
  for (const std::string& key : keys) {
    if (!run_.target.groups && writes.failure.empty()) write_and_read(nullptr, {&key, 1}, writes);
  }
  return writes;
}

// Any one of the keys suffices. Each attempt writes again, because an earlier indeterminate write may land at any time.
bool Service::write_and_read(const checker::Group* group, std::span<const std::string> keys,
                             FinalWrites& writes) const {
  constexpr std::int64_t marker = 3;  // no other probe writes this value
  const Duration timeout =
      run_.faults.with_tcp_backoff(std::max(run_.script.settings.recovery_within, run_.service_bound));
  const bool can_read = why_not_able(run_.target.client, "read", "linearizable").empty();
  bool was_accepted = false, was_missing = false;
  const Observation last = run_.poll(timeout, [&] {
    Observation observed;
    for (const std::string& key : keys) {
      observed = try_write(marker, group, key);
      if (observed.holds != true) continue;
      was_accepted = true;
      if (can_read) observed = try_read(marker, group, key);
      was_missing = observed.holds == false;
      break;
    }
    return observed;
  });
  if (last.holds == true) return true;
  const std::string to = group != nullptr ? " to group " + group->name : keys.size() == 1 ? " to key " + keys[0] : "";
  if (was_accepted && !was_missing) {
    writes.not_checked.push_back(fmt::format("the write{} could not be read back ({})", to, last.seen));
    return true;
  }
  writes.is_loss = was_missing;
  writes.failure =
      was_missing
          ? fmt::format(
                "for {} after all faults were healed, every write of {}{} was acknowledged and then missing ({})",
                duration_text(timeout), marker, to, last.seen)
          : fmt::format("no write{} succeeded within {} after all faults were healed ({})", to, duration_text(timeout),
                        last.seen);
  return false;
}

// Holds if any node returns the value. It is undecided if no node returns anything.
Observation Service::try_read(std::int64_t value, const checker::Group* group, std::string_view key) const {
  bool was_served = false;
  Observation observed = try_at_each_node(
      {.at = {}, .f = "read", .key = std::string(key), .timeout = run_.service_bound / 2, .recorded = false}, group,
      [&](const checker::Event& completion) {
        was_served |= completion.type == checker::EventType::ok;
        return completion.type == checker::EventType::ok && completion.value == checker::Value(value);
      });
  if (!was_served) observed.holds.reset();
  return observed;
}

}  // namespace ordeal::harness
