#include "checker/groups/topology.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/crc.hpp>
#include <utility>

namespace ordeal::checker {
namespace {

std::int64_t slot_of_key(const std::string& key, std::int64_t slots) {
  boost::crc_32_type crc;
  crc.process_bytes(key.data(), key.size());
  return static_cast<std::int64_t>(crc.checksum()) % slots;
}

std::vector<std::string> names_at(const Value& fields, const std::string& name) {
  std::vector<std::string> names;
  for (const Value& item : fields.field_or<List>(name)) names.push_back(unquoted(item));
  return names;
}

}  // namespace

bool GroupKeys::contains(const std::string& key) const {
  return slots > 0 ? slot_of_key(key, slots) == slot : from && key >= *from && (to.empty() || key < to);
}

std::string GroupKeys::place(const std::string& key) const {
  if (contains(key)) return key;
  if (from && contains(*from + "0-" + key)) return *from + "0-" + key;
  if (from && contains(*from + '-' + key)) return *from + '-' + key;
  for (std::int64_t number = 0; slots > 0 && number < 0x100000; ++number) {
    // With a multiple of three characters, the key looks the same in base64 as without the prefix.
    if (std::string placed = fmt::format("{:05x}-{}", number, key); contains(placed)) return placed;
  }
  return key;
}

Event group_event(const Group& group) {
  Map fields{{"name", group.name},
             {"members", List(group.members.begin(), group.members.end())},
             {"quorum", static_cast<std::int64_t>(group.quorum)}};
  if (!group.needs.empty()) fields.emplace_back("needs", List(group.needs.begin(), group.needs.end()));
  if (group.keys.slots > 0) fields.insert(fields.end(), {{"slot", group.keys.slot}, {"slots", group.keys.slots}});
  if (group.keys.from) fields.insert(fields.end(), {{"from", *group.keys.from}, {"to", group.keys.to}});
  if (!group.leader.empty()) fields.emplace_back("leader", group.leader);
  if (group.is_role) fields.insert(fields.end(), {{"is_role", true}, {"serves_clients", group.serves_clients}});
  if (group.is_under_test) fields.emplace_back("is_under_test", true);
  return {.process = nemesis_process, .type = EventType::info, .f = group_observation, .value = std::move(fields)};
}

Group group_in(const Value& fields) {
  Group group{.name = fields.text_at("name"),
              .members = names_at(fields, "members"),
              .quorum = static_cast<std::size_t>(fields.field_or<std::int64_t>("quorum")),
              .needs = names_at(fields, "needs"),
              .leader = fields.text_at("leader"),
              .is_role = fields.field_or("is_role", false),
              .serves_clients = fields.field_or("serves_clients", false),
              .is_under_test = fields.field_or("is_under_test", false)};
  group.keys = {
      fields.field_or<std::int64_t>("slot"), fields.field_or<std::int64_t>("slots"), {}, fields.text_at("to")};
  if (const auto* from = fields.find_as<std::string>("from")) group.keys.from = *from;
  return group;
}

bool Quorum::is_met_by(const std::vector<std::string>& healthy) const {
  const auto is_healthy = [&](const std::string& node) { return std::ranges::count(healthy, node) > 0; };
  return std::cmp_greater_equal(std::ranges::count_if(nodes, is_healthy), size);
}

void Topology::update(const Group& group) {
  Group& stored = groups_[group.name];
  index(stored, /*is_present=*/false);
  if (group.members.empty()) return void(groups_.erase(group.name));
  index(stored = group, /*is_present=*/true);
  nodes_.insert(group.members.begin(), group.members.end());
  if (group.serves_clients) entry_nodes_.insert(group.members.begin(), group.members.end());
  if (group.is_role) roles_.insert(group.name);
  has_data_groups_ |= !group.is_role;
}

void Topology::index(const Group& group, bool is_present) {
  const auto change = [&](auto& table, const auto& key) {
    if (is_present) return void(table.emplace(key, &group));
    const auto [begin, end] = table.equal_range(key);
    table.erase(std::find_if(begin, end, [&](const auto& entry) { return entry.second == &group; }));
  };
  if (group.keys.slots > 0) {
    change(by_slot_[group.keys.slots], group.keys.slot);
    if (by_slot_[group.keys.slots].empty()) by_slot_.erase(group.keys.slots);
  } else if (group.keys.from) {
    change(by_first_key_, *group.keys.from);
  }
}

const Group* Topology::find(const std::string& name) const {
  const auto found = groups_.find(name);
  return found == groups_.end() ? nullptr : &found->second;
}

// During a split or a merge, two groups may claim a key.
const Group* Topology::holder_of(const std::string& key) const {
  const Group* holder = nullptr;
  int claims = 0;
  for (const auto& [slots, table] : by_slot_) {
    for (auto [entry, end] = table.equal_range(slot_of_key(key, slots)); entry != end; ++entry, ++claims)
      holder = entry->second;
  }
  auto range = std::make_reverse_iterator(by_first_key_.upper_bound(key));
  for (; claims < 2 && range != by_first_key_.rend() && range->second->keys.contains(key); ++range, ++claims)
    holder = range->second;
  return claims == 1 ? holder : nullptr;
}

std::vector<Quorum> Topology::quorums_of(const Group* group) const {
  const Quorum everyone{{nodes_.begin(), nodes_.end()}, nodes_.size()};
  if (group == nullptr && has_data_groups_) return {everyone};
  std::vector<std::string> names =
      group != nullptr ? std::vector{group->name} : std::vector(roles_.begin(), roles_.end());
  std::vector<Quorum> quorums;
  bool has_entry = false;
  for (std::size_t next = 0; next < names.size(); ++next) {
    const Group* needed = find(names[next]);
    if (needed == nullptr) return {everyone};
    for (const std::string& name : needed->needs) {
      if (std::ranges::count(names, name) == 0) names.push_back(name);
    }
    if (needed->quorum == 0) continue;
    quorums.push_back({needed->members, needed->quorum});
    has_entry |=
        std::ranges::all_of(needed->members, [this](const std::string& node) { return entry_nodes_.contains(node); });
  }
  if (!has_entry) quorums.push_back({{entry_nodes_.begin(), entry_nodes_.end()}, 1});
  // A role that needs any one node, and runs beside each member of the largest quorum, adds no condition.
  std::ranges::stable_sort(quorums, std::greater(), &Quorum::size);
  const Quorum all_of_largest{quorums.front().nodes, quorums.front().nodes.size()};
  const auto is_implied = [&](const Quorum& other) { return other.size == 1 && all_of_largest.is_met_by(other.nodes); };
  quorums.erase(std::remove_if(quorums.begin() + 1, quorums.end(), is_implied), quorums.end());
  return quorums;
}

}  // namespace ordeal::checker
