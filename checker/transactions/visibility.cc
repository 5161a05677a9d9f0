#include "checker/transactions/visibility.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <span>
#include <unordered_map>
#include <utility>
#include <vector>

namespace ordeal::checker {
namespace {

using Entry = TransactionLog::Entry;
using CycleSteps = std::vector<CycleStep>;

constexpr std::size_t least_steps = 100'000'000, steps_for_each = 500;

// The steps from `id` on, where each transaction has at most one that leads away from it.
template <typename Onward>
CycleSteps follow(const Onward& onward, TransactionId id, TransactionId end) {
  CycleSteps steps;
  do {
    steps.push_back(onward[id]);
    id = steps.back().to;
  } while (id != end);
  return steps;
}

// All edges that the order of the commits must keep.
class CommitOrder {
 public:
  explicit CommitOrder(std::size_t transactions) : before_(transactions) {}

  void add(const CycleStep& step) { before_[step.to].push_back(step); }
  std::span<const TransactionId> order() const { return order_; }
  std::uint32_t place(TransactionId id) const { return place_[id]; }

  // Each transaction stands as late as its number and the edges allow. Returns a cycle if there is no such order.
  std::optional<CycleSteps> sort() {
    constexpr std::uint32_t unseen = nobody, open = nobody - 1;
    order_.clear();
    place_.assign(before_.size(), unseen);
    std::vector<std::pair<TransactionId, std::size_t>> path;  // with the next edge to follow
    for (TransactionId root = 0; root < before_.size(); ++root) {
      if (place_[root] == unseen) path.emplace_back(root, 0);
      while (!path.empty()) {
        const auto [id, next] = path.back();
        place_[id] = open;
        if (next == before_[id].size()) {
          place_[id] = static_cast<std::uint32_t>(order_.size());
          order_.push_back(id);
          path.pop_back();
          continue;
        }
        ++path.back().second;
        const TransactionId from = before_[id][next].from;
        if (place_[from] == open) return shortest_cycle_through(from);
        if (place_[from] == unseen) path.emplace_back(from, 0);
      }
    }
    return std::nullopt;
  }

 private:
  CycleSteps shortest_cycle_through(TransactionId id) const {
    std::vector<CycleStep> onward(before_.size(), {.from = nobody, .to = nobody, .why = {}});
    std::vector<TransactionId> queue{id};
    for (std::size_t at = 0; onward[id].to == nobody; ++at) {
      for (const CycleStep& step : before_[queue[at]]) {
        if (onward[step.from].to != nobody) continue;
        onward[step.from] = step;
        queue.push_back(step.from);
      }
    }
    return follow(onward, id, id);
  }

  std::vector<CycleSteps> before_;
  std::vector<TransactionId> order_;
  std::vector<std::uint32_t> place_;
};

class VisibilityJudge {
 public:
  VisibilityJudge(const TransactionLog& log, const Versions& versions, const Dependencies& dependencies,
                  const VisibilityQuestion& question)
      : log_(log),
        versions_(versions),
        question_(question),
        commits_(log.size()),
        previous_(log.size(), nobody),
        onward_(log.size()),
        reached_(log.size(), 0) {
    for (TransactionId id = 0; id < log.size(); ++id) {
      for (const Dependencies::Edge& edge : dependencies.before(id)) {
        const Dependency why = edge.dependency();
        if (why == Dependency::ww || why == Dependency::wr) commits_.add({.from = edge.from, .to = id, .why = why});
      }
    }
    if (question.sessions) link_sessions();
  }

  Visibility judge() {
    for (std::size_t known = 0;; known = sights_.size()) {
      if (std::optional<CycleSteps> steps = commits_.sort()) return {.cycle = with_sights(std::move(*steps))};
      list_writers();
      for (const TransactionId id : commits_.order()) {
        if (std::optional<CycleSteps> steps = look_at(id)) return {.cycle = with_sights(std::move(*steps))};
        if (++steps_ > least_steps + steps_for_each * log_.size()) return {.cycle = {}, .is_decided = false};
      }
      if (sights_.size() == known) return {};
    }
  }

 private:
  struct Read {
    ObjectId object;
    TransactionId source;  // nobody: the initial version
    std::uint32_t after;   // writers from this place on come later
  };

  void link_sessions() {
    std::unordered_map<std::uint32_t, TransactionId> last;
    for (TransactionId id = 0; id < log_.size(); ++id) {
      if (!log_.happened(id)) continue;
      const auto found = last.find(log_.session(id));
      if (found != last.end() && log_.returned(found->second) < log_.called(id)) {
        previous_[id] = found->second;
        commits_.add({.from = found->second, .to = id, .why = Dependency::process});
      }
      if (log_.outcome(id) == EventType::ok) last[log_.session(id)] = id;
    }
  }

  void list_writers() {
    writers_.assign(log_.objects(), {});
    for (const TransactionId id : commits_.order()) {
      for (const Entry& entry : log_.entries(id)) {
        if (log_.happened(id) && !is_read(entry.kind) && entry.external)
          writers_[entry.object].push_back(commits_.place(id));
      }
    }
  }

  // The version that others had left, as far as this entry shows one.
  std::optional<Version> read_by(TransactionId id, const Entry& entry) const {
    if (!is_read(entry.kind) || (entry.kind == Access::Kind::read && !entry.external)) return std::nullopt;
    auto version = static_cast<Version>(entry.word);
    while (entry.kind == Access::Kind::read_list && versions_.writer(version) == id) --version;
    return version;
  }

  // Adds the edges that this reader demands and the order does not keep. Returns a cycle if the writer that it missed
  // is known to have come later.
  std::optional<CycleSteps> look_at(TransactionId reader) {
    std::vector<Read> reads;
    std::uint32_t earliest = commits_.place(reader);  // of the writers that it may have missed
    for (const Entry& entry : log_.entries(reader)) {
      const std::optional<Version> version = read_by(reader, entry);
      if (!version) continue;
      const TransactionId source = versions_.writer(*version);
      reads.push_back({entry.object, source, source == nobody ? 0 : commits_.place(source) + 1});
      const std::vector<std::uint32_t>& places = writers_[entry.object];
      const auto next = std::lower_bound(places.begin(), places.end(), reads.back().after);
      if (next != places.end()) earliest = std::min(earliest, *next);
    }
    for (const TransactionId seen : past_of(reader, earliest)) {
      for (const Read& read : reads) {
        const std::uint32_t place = commits_.place(seen);
        if (place < read.after || !std::ranges::binary_search(writers_[read.object], place)) continue;
        CycleSteps sight = follow(onward_, seen, reader);
        steps_ += sight.size();
        if (read.source == nobody || log_.is_list(read.object)) {
          sight.push_back({.from = reader, .to = seen, .why = Dependency::rw});
          return sight;
        }
        if (sights_.try_emplace({seen, read.source}, std::move(sight)).second)
          commits_.add({.from = seen, .to = read.source, .why = Dependency::seen});
      }
    }
    return std::nullopt;
  }

  // Whom it has seen, from the place `earliest` on; the nearest first. Leaves the way from each of them in onward_.
  std::vector<TransactionId> past_of(TransactionId reader, std::uint32_t earliest) {
    std::vector<TransactionId> past;
    ++search_;
    const auto see = [&](TransactionId id, TransactionId by, Dependency why) {
      ++steps_;
      if (id == nobody || commits_.place(id) < earliest) return false;
      if (std::exchange(reached_[id], search_) == search_) return true;
      onward_[id] = {.from = id, .to = by, .why = why};
      past.push_back(id);
      return true;
    };
    const auto see_from = [&](TransactionId id) {
      for (const Entry& entry : log_.entries(id)) {
        // Who reads a list sees the writers of all its elements.
        for (std::optional<Version> version = read_by(id, entry); version; --*version) {
          if (!see(versions_.writer(*version), id, Dependency::wr) || entry.kind != Access::Kind::read_list) break;
        }
      }
      // Where the past is closed, the next one of the session has seen the others.
      for (TransactionId before = previous_[id]; see(before, id, Dependency::process) && !question_.causal;)
        before = previous_[before];
    };
    see_from(reader);
    for (std::size_t at = 0; question_.causal && at < past.size(); ++at) see_from(past[at]);
    return past;
  }

  Cycle with_sights(CycleSteps steps) const {
    Cycle cycle{.anomaly = {}, .steps = std::move(steps)};
    for (const CycleStep& step : cycle.steps) {
      if (step.why == Dependency::seen) cycle.sights.push_back(sights_.at({step.from, step.to}));
    }
    return cycle;
  }

  const TransactionLog& log_;
  const Versions& versions_;
  const VisibilityQuestion question_;
  CommitOrder commits_;
  std::vector<TransactionId> previous_;                                   // in the session
  std::vector<std::vector<std::uint32_t>> writers_;                       // by object: their places, in order
  std::map<std::pair<TransactionId, TransactionId>, CycleSteps> sights_;  // for each edge that was added
  CycleSteps onward_;                                                     // by transaction
  std::vector<std::uint64_t> reached_;                                    // by which search it was last
  std::uint64_t search_ = 0;
  std::size_t steps_ = 0;
};

}  // namespace

Visibility visibility_of(const TransactionLog& log, const Versions& versions, const Dependencies& dependencies,
                         const VisibilityQuestion& question) {
  return VisibilityJudge(log, versions, dependencies, question).judge();
}

}  // namespace ordeal::checker
