#include "checker/transactions/possible_orders.h"

#include <algorithm>
#include <cstdint>
#include <unordered_map>

namespace ordeal::checker {
namespace {

using Entry = TransactionLog::Entry;
using Point = std::uint32_t;

constexpr std::size_t most_attempts = 2000, most_choices = 100'000;
constexpr std::size_t most_bytes = std::size_t{256} << 20;  // for the relations of all attempts that are open at once

// A relation "comes before" between points, which is always kept transitively closed.
class Before {
 public:
  explicit Before(std::size_t points) : words_((points + 63) / 64), after_(points * words_) {}

  std::size_t bytes() const { return after_.size() * sizeof after_[0]; }
  bool holds(Point a, Point b) const { return (after_[a * words_ + b / 64] >> (b % 64) & 1) != 0; }
  bool forbids(Point a, Point b) const { return a == b || holds(b, a); }

  // False: b already comes before a.
  bool add(Point a, Point b) {
    if (forbids(a, b)) return false;
    if (holds(a, b)) return true;
    const std::size_t points = after_.size() / words_;
    for (Point from = 0; from < points; ++from) {
      if (from != a && !holds(from, a)) continue;
      std::uint64_t* row = &after_[from * words_];
      const std::uint64_t* further = &after_[b * words_];
      for (std::size_t word = 0; word < words_; ++word) row[word] |= further[word];
      row[b / 64] |= std::uint64_t{1} << (b % 64);
    }
    return true;
  }

 private:
  std::size_t words_;
  std::vector<std::uint64_t> after_;
};

struct PointEdge {
  Point from, to;
};

// Two writes to the same object, with what follows if the first came first, and if the second did.
struct Choice {
  std::vector<PointEdge> first, second;
};

class Solver {
 public:
  Solver(const TransactionLog& log, const Versions& versions, const Dependencies& dependencies,
         const std::vector<TransactionId>& members, const TransactionOrderQuestion& question)
      : log_(log), versions_(versions), members_(members), question_(question) {
    for (std::uint32_t i = 0; i < members.size(); ++i) place_[members[i]] = i;
    collect_certain(dependencies);
    collect_order();
    collect_choices();
  }

  std::optional<bool> solve() {
    if (choices_.size() >= most_choices) return std::nullopt;
    Before before(members_.size() * (question_.snapshots ? 2 : 1));
    attempts_left_ = std::min(most_attempts, most_bytes / (before.bytes() + 1) + 1);
    for (const PointEdge& edge : certain_) {
      if (!before.add(edge.from, edge.to)) return false;
    }
    std::vector<std::uint32_t> open(choices_.size());
    for (std::uint32_t i = 0; i < open.size(); ++i) open[i] = i;
    return solve(std::move(before), std::move(open));
  }

 private:
  Point reads_at(std::uint32_t place) const { return question_.snapshots ? place * 2 : place; }
  Point writes_at(std::uint32_t place) const { return question_.snapshots ? place * 2 + 1 : place; }
  std::optional<std::uint32_t> place(TransactionId id) const {
    const auto found = place_.find(id);
    return found == place_.end() ? std::nullopt : std::optional(found->second);
  }

  void add_certain(TransactionId from_id, TransactionId to_id, bool missed) {
    const auto from = place(from_id), to = place(to_id);
    if (!from || !to || *from == *to) return;
    certain_.push_back(missed ? PointEdge{reads_at(*from), writes_at(*to)}
                              : PointEdge{writes_at(*from), reads_at(*to)});
  }

  void collect_certain(const Dependencies& dependencies) {
    for (const TransactionId id : members_) {
      if (question_.snapshots) certain_.push_back({reads_at(place_[id]), writes_at(place_[id])});
      for (const Dependencies::Edge& edge : dependencies.before(id)) {
        if (edge.dependency() != Dependency::meeting) {
          add_certain(edge.from, id, edge.dependency() == Dependency::rw);
          continue;
        }
        for (const Dependencies::Edge& further : dependencies.before(edge.from)) add_certain(further.from, id, true);
      }
    }
  }

  void collect_order() {
    if (question_.order == PromisedOrder::none) return;
    for (const TransactionId a : members_) {
      for (const TransactionId b : members_) {
        const bool same = log_.session(a) == log_.session(b);
        if (log_.returned(a) < log_.called(b) && (same || question_.order == PromisedOrder::real_time)) {
          add_certain(a, b, false);
        }
      }
    }
  }

  // The dependencies that follow if `earlier` was replaced by `later`, directly or not.
  std::vector<PointEdge> edges(Version earlier, Version later) const {
    const auto writer = place(versions_.writer(later)), replaced = place(versions_.writer(earlier));
    std::vector<PointEdge> edges{{writes_at(*replaced), reads_at(*writer)}};
    for (const TransactionId id : versions_.readers(earlier)) {
      const auto reader = place(id);
      if (reader && *reader != *writer) edges.push_back({reads_at(*reader), writes_at(*writer)});
    }
    return edges;
  }

  // The last version that each member wrote to an object, as far as their order is unknown.
  std::vector<Version> unordered(ObjectId id) const {
    const Versions::Object& object = versions_.objects()[id];
    std::vector<Version> written;
    for (Version version = object.first + object.ordered; version < object.end(); ++version) {
      if (place(versions_.writer(version)) && !versions_.was_replaced_within(version)) written.push_back(version);
    }
    return written;
  }

  void collect_choices() {
    for (ObjectId id = 0; id < versions_.objects().size(); ++id) {
      // Appends that nobody saw do not restrict the order of anything else, unless snapshots forbid them to overlap.
      if (!log_.is_register(id) && !question_.snapshots) continue;
      const std::vector<Version> written = unordered(id);
      for (std::size_t a = 0; a < written.size(); ++a) {
        for (std::size_t b = a + 1; b < written.size() && choices_.size() < most_choices; ++b) {
          choices_.push_back({.first = edges(written[a], written[b]), .second = edges(written[b], written[a])});
        }
      }
    }
  }

  static bool is_possible(const Before& before, const std::vector<PointEdge>& edges) {
    return std::none_of(edges.begin(), edges.end(),
                        [&](const PointEdge& edge) { return before.forbids(edge.from, edge.to); });
  }
  static bool is_settled(const Before& before, const std::vector<PointEdge>& edges) {
    return std::all_of(edges.begin(), edges.end(),
                       [&](const PointEdge& edge) { return before.holds(edge.from, edge.to); });
  }
  static bool take(Before& before, const std::vector<PointEdge>& edges) {
    return std::all_of(edges.begin(), edges.end(),
                       [&](const PointEdge& edge) { return before.add(edge.from, edge.to); });
  }

  // Makes all choices that are forced, until none is left. False: some choice has no possible answer.
  bool settle(Before& before, std::vector<std::uint32_t>& open) const {
    for (bool changed = true; changed;) {
      changed = false;
      std::vector<std::uint32_t> still_open;
      for (const std::uint32_t i : open) {
        const Choice& choice = choices_[i];
        if (is_settled(before, choice.first) || is_settled(before, choice.second)) continue;
        const bool first = is_possible(before, choice.first), second = is_possible(before, choice.second);
        if (!first && !second) return false;
        if (first && second) {
          still_open.push_back(i);
          continue;
        }
        if (!take(before, first ? choice.first : choice.second)) return false;
        changed = true;
      }
      open = std::move(still_open);
    }
    return true;
  }

  std::optional<bool> solve(Before before, std::vector<std::uint32_t> open) {
    if (attempts_left_ == 0) return std::nullopt;
    --attempts_left_;
    if (!settle(before, open)) return false;
    if (open.empty()) return true;
    const Choice& choice = choices_[open.front()];
    bool sure = true;
    for (const std::vector<PointEdge>* edges : {&choice.first, &choice.second}) {
      Before tried = before;
      if (!take(tried, *edges)) continue;
      const std::optional<bool> found = solve(std::move(tried), open);
      if (found && *found) return true;
      sure = sure && found;
      if (attempts_left_ == 0) return std::nullopt;
    }
    return sure ? std::optional(false) : std::nullopt;
  }

  const TransactionLog& log_;
  const Versions& versions_;
  const std::vector<TransactionId>& members_;
  const TransactionOrderQuestion question_;
  std::unordered_map<TransactionId, std::uint32_t> place_;
  std::vector<PointEdge> certain_;
  std::vector<Choice> choices_;
  std::size_t attempts_left_ = 0;
};

}  // namespace

std::optional<bool> PossibleOrders::exists(const std::vector<TransactionId>& members,
                                           const TransactionOrderQuestion& question) const {
  if (members.size() > most_transactions) return std::nullopt;
  return Solver(log_, versions_, dependencies_, members, question).solve();
}

std::vector<TransactionId> PossibleOrders::core(std::vector<TransactionId> members,
                                                const TransactionOrderQuestion& question) const {
  // Leaves out many members at a time while there are many.
  for (std::size_t length = std::max<std::size_t>(members.size() / 2, 1); length > 0; length /= 2) {
    for (std::size_t begin = 0; begin < members.size();) {
      std::vector<TransactionId> fewer = members;
      const auto first = fewer.begin() + static_cast<std::ptrdiff_t>(begin);
      fewer.erase(first, first + static_cast<std::ptrdiff_t>(std::min(length, members.size() - begin)));
      if (exists(fewer, question) == std::optional(false)) {
        members = std::move(fewer);
      } else {
        begin += length;
      }
    }
  }
  return members;
}

}  // namespace ordeal::checker
