#include "checker/availability/cluster_health.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

#include "checker/status/status_check.h"

namespace ordeal::checker {
namespace {

// Marks what is struck now as not whole, and what has just ceased to be struck as whole from `epoch` on.
template <typename Key>
void strike(std::map<Key, Epoch>& whole, const std::set<Key>& struck, Epoch epoch) {
  for (auto& [key, since] : whole) {
    if (since == not_now && !struck.contains(key)) since = epoch;
  }
  for (const Key& key : struck) whole[key] = not_now;
}

template <typename Key>
Epoch since(const std::map<Key, Epoch>& whole, const Key& key) {
  return whole.contains(key) ? whole.at(key) : Epoch(0);
}

}  // namespace

ClusterHealth::ClusterHealth(const std::vector<std::string>& voters) {
  for (const std::string& node : voters) voters_.push_back(number_of(node));
  majority_ = lasting_majority(whole_, voters_);
}

std::size_t ClusterHealth::number_of(const std::string& node) {
  const auto [found, is_new] = numbers_.emplace(node, names_.size());
  if (is_new) names_.push_back(node);
  return found->second;
}

bool ClusterHealth::observe(const Event& event) {
  if (event.f == status_observation) return !doubtful_.empty() && node_answered(event);
  if (event.f == "exit") return node_ended(event);
  std::optional<Affected> affected = affected_by(event);
  if (!affected) return false;
  ++epoch_;
  if (affected->voters) set_voters(*affected->voters);
  for (const std::string& node : affected->doubtful) doubtful_.insert_or_assign(node, affected->words);
  if (affected->nodes.empty() && affected->links.empty() && !affected->unknown) {
    active_.erase(affected->fault);
  } else {
    active_.insert_or_assign(affected->fault, std::move(*affected));
  }
  look_again();
  return true;
}

bool ClusterHealth::node_ended(const Event& event) {
  const std::string node = event.value.text_at("node");
  const bool* expected = event.value.find_as<bool>("expected");
  if (expected != nullptr && !*expected) doubtful_.insert_or_assign(node, "unexpected exit");
  renew(node);
  return true;
}

bool ClusterHealth::is_up(const std::string& node) const {
  return numbers_.contains(node) && since(whole_.nodes, numbers_.at(node)) != not_now;
}

void ClusterHealth::renew(const std::string& node) {
  ++epoch_;
  if (Epoch& whole = whole_.nodes[number_of(node)]; whole != not_now) whole = epoch_;
  look_again();
}

bool ClusterHealth::node_answered(const Event& event) {
  if (is_still_loading(event) || doubtful_.erase(event.value.text_at("node")) == 0) return false;
  ++epoch_;
  look_again();
  return true;
}

void ClusterHealth::set_voters(const Affected::Voters& voters) {
  voters_known_ = voters.known;
  if (!voters.known) return;
  std::vector<std::size_t> now;
  for (const std::string& node : voters.nodes) now.push_back(number_of(node));
  std::ranges::sort(now);
  if (now != voters_) floor_ = epoch_;  // a new member must catch up first
  voters_ = std::move(now);
}

bool ClusterHealth::in_the_dark() const {
  return !voters_known_ || std::ranges::any_of(active_, [](const auto& one) { return one.second.unknown; });
}

void ClusterHealth::look_again() {
  std::set<std::size_t> nodes;
  std::set<std::pair<std::size_t, std::size_t>> links;
  for (const auto& [id, fault] : active_) {
    for (const std::string& node : fault.nodes) nodes.insert(number_of(node));
    for (const auto& [receiver, sender] : fault.links)
      links.insert(std::minmax(number_of(receiver), number_of(sender)));
  }
  for (const auto& [node, why] : doubtful_) nodes.insert(number_of(node));
  strike(whole_.nodes, nodes, epoch_);
  strike(whole_.links, links, epoch_);
  const bool dark = in_the_dark();
  if (was_dark_ && !dark) floor_ = epoch_;
  was_dark_ = dark;
  majority_ = dark ? std::nullopt : lasting_majority(whole_, voters_);
  if (majority_) majority_->since = std::max(majority_->since, floor_);
  problems_ = present_problems();
}

std::optional<Epoch> ClusterHealth::heard_by_majority_since(const std::string& node) const {
  const auto named = numbers_.find(node);
  if (in_the_dark() || named == numbers_.end() || !std::ranges::count(voters_, named->second)) return std::nullopt;
  const std::size_t itself = named->second;
  std::vector<Epoch> others;
  for (const std::size_t voter : voters_) {
    if (voter == itself) continue;
    const std::pair<std::size_t, std::size_t> link = std::minmax(itself, voter);
    others.push_back(std::max(since(whole_.nodes, voter), since(whole_.links, link)));
  }
  std::ranges::sort(others);
  const std::size_t needed = majority_size(voters_.size()) - 1;  // other nodes, besides itself
  const Epoch all = std::max({floor_, since(whole_.nodes, itself), needed == 0 ? Epoch(0) : others[needed - 1]});
  return all == not_now ? std::nullopt : std::optional(all);
}

std::optional<LastingMajority> ClusterHealth::majority_of(const std::vector<std::string>& voters) {
  std::vector<std::size_t> numbers;
  for (const std::string& node : voters) numbers.push_back(number_of(node));
  std::optional<LastingMajority> found = in_the_dark() ? std::nullopt : lasting_majority(whole_, numbers);
  if (found) found->since = std::max(found->since, floor_);
  return found;
}

std::vector<LastingMajority> ClusterHealth::islands(const std::vector<std::string>& nodes) {
  if (in_the_dark()) return {};
  std::vector<std::size_t> healthy;
  for (const std::string& node : nodes) {
    if (since(whole_.nodes, number_of(node)) != not_now) healthy.push_back(number_of(node));
  }
  // The nodes of an island are exactly those that reach this island and nothing else.
  std::map<std::vector<std::size_t>, LastingMajority> by_reach;
  for (const std::size_t node : healthy) {
    LastingMajority reach{std::max(floor_, since(whole_.nodes, node)), {}};
    for (const std::size_t other : healthy) {
      const Epoch link = since(whole_.links, std::pair(std::min(node, other), std::max(node, other)));
      if (link == not_now) continue;
      reach.nodes.push_back(other);
      reach.since = std::max(reach.since, link);
    }
    LastingMajority& alike = by_reach[reach.nodes];
    alike.nodes.push_back(node);
    alike.since = std::max(alike.since, reach.since);
  }
  std::vector<LastingMajority> found;
  for (const auto& [reached, alike] : by_reach) {
    if (reached == alike.nodes) found.push_back(alike);
  }
  return found;
}

std::vector<std::string> ClusterHealth::names_of(const LastingMajority& majority) const {
  std::vector<std::string> names;
  for (const std::size_t node : majority.nodes) names.push_back(names_[node]);
  return names;
}

std::map<std::string, Epoch> ClusterHealth::rejoined(const LastingMajority& majority,
                                                     const std::vector<std::string>& voters) {
  std::map<std::string, Epoch> found;
  for (const std::string& name : voters.empty() ? names_of({.nodes = voters_}) : voters) {
    const std::size_t node = number_of(name);
    if (std::ranges::count(majority.nodes, node) > 0) continue;
    Epoch latest = std::max(majority.since, since(whole_.nodes, node));
    for (const std::size_t other : majority.nodes)
      latest = std::max(latest, since(whole_.links, std::pair(std::min(node, other), std::max(node, other))));
    if (latest != not_now) found[name] = latest;
  }
  return found;
}

std::vector<HealthProblem> ClusterHealth::present_problems() const {
  std::set<HealthProblem> all;
  for (const auto& [id, fault] : active_) all.insert({.what = fault.words, .whom = fault.nodes});
  for (const auto& [node, why] : doubtful_) all.insert({.what = why, .whom = {node}});
  if (!voters_known_) all.insert({.what = "unfinished membership change"});
  return {all.begin(), all.end()};
}

std::string words_of(const HealthProblem& problem) {
  return problem.whom.empty() ? problem.what : fmt::format("{} ({})", problem.what, fmt::join(problem.whom, ", "));
}

}  // namespace ordeal::checker
