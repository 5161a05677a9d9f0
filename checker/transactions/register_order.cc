#include "checker/transactions/register_order.h"

#include <algorithm>
#include <numeric>
#include <optional>

namespace ordeal::checker {
namespace {

using Entry = TransactionLog::Entry;
using Pair = VersionPair;

constexpr std::uint64_t never_returned = TransactionTimes::never;

// What a transaction first found in a register, and what it last left there.
struct Touch {
  TransactionId transaction;
  Version found, left;
};

bool touches_a_register(const TransactionLog& log, const Entry& entry) {
  const bool is_register = entry.kind == Access::Kind::read || log.is_register(entry.object);
  return is_register && entry.external && entry.word != no_version;
}

// The touches of each object, in the order of the log.
class Touches {
 public:
  explicit Touches(const TransactionLog& log) : begin_(log.objects() + 1, 0) {
    for_each_entry(log, [&](TransactionId, const Entry& entry) { ++begin_[entry.object + 1]; });
    std::partial_sum(begin_.begin(), begin_.end(), begin_.begin());
    end_ = begin_;
    touches_.resize(begin_.back());
    for_each_entry(log, [&](TransactionId id, const Entry& entry) {
      const auto version = static_cast<Version>(entry.word);
      std::uint32_t& end = end_[entry.object];
      if (end == begin_[entry.object] || touches_[end - 1].transaction != id) {
        touches_[end++] = {.transaction = id, .found = version, .left = version};
      } else if (entry.kind == Access::Kind::write) {
        touches_[end - 1].left = version;
      }
    });
  }

  std::span<const Touch> of(ObjectId id) const { return {touches_.data() + begin_[id], end_[id] - begin_[id]}; }

 private:
  static void for_each_entry(const TransactionLog& log, const auto& visit) {
    for (TransactionId id = 0; id < log.size(); ++id) {
      if (!log.happened(id)) continue;
      for (const Entry& entry : log.entries(id)) {
        if (touches_a_register(log, entry)) visit(id, entry);
      }
    }
  }

  std::vector<std::uint32_t> begin_, end_;  // by object
  std::vector<Touch> touches_;
};

// Determines the order of one register's versions.
class ObjectOrder {
 public:
  ObjectOrder(const TransactionLog& log, const Versions& versions, const OrderSources& sources)
      : log_(log), versions_(versions), sources_(sources) {}

  std::optional<RegisterOrder::Contradiction> find(ObjectId id, std::span<const Touch> touches,
                                                   std::vector<Pair>& pairs) {
    const Versions::Object& object = versions_.objects()[id];
    first_ = object.first;
    initial_ = object.initial;
    pairs.clear();
    if (touches.empty()) return std::nullopt;
    for (const Touch& touch : touches) {
      if (touch.found != touch.left) pairs.emplace_back(touch.left, touch.found);
    }
    const std::size_t certain = pairs.size();
    std::optional<Pair> wrong;
    if (sources_.sequential_keys) add_sessions(touches, pairs);
    if (!sources_.given.empty()) add_given(touches, pairs);
    if (sources_.linearizable_keys) wrong = add_real_time(touches, object.count, pairs);
    if (sources_.are_promised) return std::nullopt;
    const bool claims = pairs.size() > certain;
    if (!wrong && claims) wrong = cycle(pairs, object.count);
    if (!wrong) return std::nullopt;
    pairs.resize(certain);
    return RegisterOrder::Contradiction{.object = id, .one = wrong->first, .other = wrong->second};
  }

 private:
  static void add_pair(Version later, Version earlier, std::vector<Pair>& pairs) {
    if (later != earlier) pairs.emplace_back(later, earlier);
  }

  void add_sessions(std::span<const Touch> touches, std::vector<Pair>& pairs) const {
    std::map<std::uint32_t, Version> last;  // the version that each session left last
    for (const Touch& touch : touches) {
      if (log_.outcome(touch.transaction) != EventType::ok) continue;
      const auto [found, is_new] = last.try_emplace(log_.session(touch.transaction), touch.left);
      if (!is_new) add_pair(touch.found, found->second, pairs);
      found->second = touch.left;
    }
  }

  std::optional<std::int64_t> given_place(TransactionId id) const {
    auto found = sources_.given.find(log_.returned(id));
    if (found == sources_.given.end()) found = sources_.given.find(log_.called(id));
    return found == sources_.given.end() ? std::nullopt : std::optional(found->second);
  }

  void add_given(std::span<const Touch> touches, std::vector<Pair>& pairs) const {
    std::vector<std::pair<std::int64_t, Version>> written;
    for (const Touch& touch : touches) {
      if (versions_.writer(touch.left) != touch.transaction) continue;
      if (const auto place = given_place(touch.transaction)) written.emplace_back(*place, touch.left);
    }
    std::sort(written.begin(), written.end());
    for (std::size_t i = 1; i < written.size(); ++i) add_pair(written[i].second, written[i - 1].second, pairs);
  }

  struct Zone {
    std::uint64_t left = never_returned;  // f: when the first transaction that left this value returned
    std::uint64_t found = 0;              // s: when the last transaction that found it was called, counted from 1
    Version version = 0;
  };

  std::vector<Zone> zones_of(std::span<const Touch> touches, std::uint32_t versions) const {
    std::vector<Zone> zones(versions);
    for (std::uint32_t i = 0; i < versions; ++i) zones[i].version = first_ + i;
    for (const Touch& touch : touches) {
      const bool writes = versions_.writer(touch.left) == touch.transaction;
      if (sources_.by_writes_only && !writes) continue;
      Zone& left = zones[touch.left - first_];
      if (log_.returned(touch.transaction) != never_returned)
        left.left = std::min(left.left, log_.returned(touch.transaction) + 1);
      Zone& found = zones[(sources_.by_writes_only ? touch.left : touch.found) - first_];
      found.found = std::max(found.found, log_.called(touch.transaction) + 1);
    }
    zones[initial_ - first_].left = 0;  // the initial value was there before everything
    std::sort(zones.begin(), zones.end(), [](const Zone& a, const Zone& b) { return a.left < b.left; });
    return zones;
  }

  // Adds pairs from which everything follows that real time tells. If it contradicts itself, returns two values that
  // each had to come before the other.
  std::optional<Pair> add_real_time(std::span<const Touch> touches, std::uint32_t versions,
                                    std::vector<Pair>& pairs) const {
    std::optional<Pair> wrong;
    const std::vector<Zone> zones = zones_of(touches, versions);
    // For each number of zones, sorted by f: the two among them with the latest s.
    std::vector<std::pair<std::uint32_t, std::uint32_t>> latest(zones.size() + 1, {no_version, no_version});
    for (std::uint32_t i = 0; i < zones.size(); ++i) {
      auto [first, second] = latest[i];
      if (first == no_version || zones[i].found > zones[first].found) {
        second = first, first = i;
      } else if (second == no_version || zones[i].found > zones[second].found) {
        second = i;
      }
      latest[i + 1] = {first, second};
    }
    for (std::uint32_t i = 0; i < zones.size(); ++i) {
      const Zone& zone = zones[i];
      const auto end = static_cast<std::uint32_t>(
          std::lower_bound(zones.begin(), zones.end(), zone.found,
                           [](const Zone& one, std::uint64_t found) { return one.left < found; }) -
          zones.begin());
      const auto [first, second] = latest[end];
      // The one with the latest s among those that came before this one.
      const std::uint32_t last = first == i ? second : first;
      if (last == no_version) continue;
      if (zone.left < zones[last].found) wrong = Pair{zone.version, zones[last].version};
      for (std::uint32_t before = end; before-- > 0 && zones[before].left >= zones[last].found;) {
        if (before != i) pairs.emplace_back(zone.version, zones[before].version);
      }
      pairs.emplace_back(zone.version, zones[last].version);
    }
    return wrong;
  }

  // Two versions on a cycle of the pairs; nullopt: there is no cycle.
  std::optional<Pair> cycle(std::span<const Pair> pairs, std::uint32_t versions) const {
    std::vector<std::uint32_t> open(versions, 0);  // how many known predecessors each version still has
    std::vector<Pair> by_earlier;
    for (const auto& [later, earlier] : pairs) {
      by_earlier.emplace_back(earlier, later);
      ++open[later - first_];
    }
    if (open[initial_ - first_] > 0) return Pair{initial_, earlier_of(pairs, initial_)};
    std::sort(by_earlier.begin(), by_earlier.end());
    std::vector<Version> ready;
    for (std::uint32_t i = 0; i < versions; ++i) {
      if (open[i] == 0) ready.push_back(first_ + i);
    }
    std::size_t placed = 0;
    for (; placed < ready.size(); ++placed) {
      for (auto at = std::lower_bound(by_earlier.begin(), by_earlier.end(), Pair{ready[placed], 0});
           at != by_earlier.end() && at->first == ready[placed]; ++at) {
        if (--open[at->second - first_] == 0) ready.push_back(at->second);
      }
    }
    if (placed == versions) return std::nullopt;
    for (const auto& [later, earlier] : pairs) {
      if (open[later - first_] > 0 && open[earlier - first_] > 0) return Pair{later, earlier};
    }
    return std::nullopt;
  }

  static Version earlier_of(std::span<const Pair> pairs, Version later) {
    return std::find_if(pairs.begin(), pairs.end(), [&](const Pair& pair) { return pair.first == later; })->second;
  }

  const TransactionLog& log_;
  const Versions& versions_;
  const OrderSources& sources_;
  Version first_ = 0, initial_ = 0;
};

}  // namespace

RegisterOrder::RegisterOrder(const TransactionLog& log, const Versions& versions, const OrderSources& sources) {
  const Touches touches(log);
  ObjectOrder order(log, versions, sources);
  first_.assign(versions.size() + 1, 0);
  std::vector<Pair> pairs;
  for (ObjectId id = 0; id < log.objects(); ++id) {  // versions are numbered object by object
    if (const auto wrong = order.find(id, touches.of(id), pairs)) contradictions_.push_back(*wrong);
    std::sort(pairs.begin(), pairs.end());
    pairs.erase(std::unique(pairs.begin(), pairs.end()), pairs.end());
    for (const auto& [later, earlier] : pairs) {
      ++first_[later + 1];
      before_.push_back(earlier);
    }
  }
  std::partial_sum(first_.begin(), first_.end(), first_.begin());
}

}  // namespace ordeal::checker
