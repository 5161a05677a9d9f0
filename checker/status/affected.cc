#include "checker/status/affected.h"

#include <algorithm>
#include <set>

namespace ordeal::checker {
namespace {

std::vector<std::string> texts(const List* list) {
  std::vector<std::string> all;
  for (const Value& one : list == nullptr ? List() : *list) {
    if (const auto* text = one.get_if<std::string>()) all.push_back(*text);
  }
  return all;
}

// {n1: [n2, n3]}: n1 does not hear n2 and n3.
std::vector<std::pair<std::string, std::string>> links_in(const Value& value, const std::string& field) {
  std::vector<std::pair<std::string, std::string>> links;
  const Map* rows = value.find_as<Map>(field);
  for (const Field& row : rows == nullptr ? Map() : *rows) {
    for (std::string& sender : texts(row.second.get_if<List>())) links.emplace_back(row.first, std::move(sender));
  }
  return links;
}

std::optional<Affected::Voters> voters_in(const Value& value) {
  const Value* voters = value.find("voters");
  if (voters == nullptr) return std::nullopt;
  return Affected::Voters{.known = !voters->is_nil(), .nodes = texts(voters->get_if<List>())};
}

// Old histories lack the field `affects`. This derives it from what was known of each kind of fault at that time.
void read_former(const Event& event, Affected& affected) {
  static const std::set<std::string> strikes_nodes{
      "kill",      "stop",      "pause", "partition",    "membership", "power-failure", "io-error",
      "slow-disk", "disk-full", "clock", "corrupt-file", "crash-loop", "starve",        "packets"};
  if (event.f == "transfer" || event.f == "upgrade") return;  // the exit of each upgraded node is in the history
  affected.nodes = texts(event.value.find_as<List>("nodes"));
  affected.links = links_in(event.value, "grudge");
  for (auto& link : links_in(event.value, "links")) affected.links.push_back(std::move(link));
  const bool healed = event.value.text_at("phase") == "healed";
  const bool nobody = affected.nodes.empty() && affected.links.empty();
  affected.unknown = !healed && nobody && !strikes_nodes.contains(event.f);
  if (event.f == "membership" && !nobody) affected.voters = Affected::Voters{.known = false, .nodes = {}};
  if (!healed) return;
  // A node may refuse to start on a damaged file, even after the fault has ended.
  if (event.f == "corrupt-file") affected.doubtful = affected.nodes;
  affected.nodes.clear();
  affected.links.clear();
}

}  // namespace

std::optional<Affected> affected_by(const Event& event) {
  const auto* number = event.process == nemesis_process ? event.value.find_as<std::int64_t>("id") : nullptr;
  const Value* affects = event.value.find("affects");
  if (number == nullptr || (affects == nullptr && event.value.text_at("phase").empty())) return std::nullopt;
  Affected affected{.fault = *number, .words = event.value.text_at("fault")};
  for (const char* field : {"nodes", "grudge", "links"})
    affected.aimed = affected.aimed || event.value.find(field) != nullptr;
  if (affects != nullptr) {
    affected.unknown = affects->find("everything") != nullptr;
    affected.nodes = texts(affects->find_as<List>("nodes"));
    affected.doubtful = texts(affects->find_as<List>("doubtful"));
    affected.links = links_in(*affects, "links");
    affected.voters = voters_in(event.value);
  } else {
    read_former(event, affected);
  }
  // Writes of clients that are cut off may not arrive, so no progress can be demanded.
  if (std::ranges::any_of(affected.links, is_link_to_clients)) affected.unknown = true;
  return affected;
}

}  // namespace ordeal::checker
