#include "checker/transactions/cycles.h"

#include <algorithm>
#include <deque>
#include <iterator>
#include <limits>
#include <optional>
#include <unordered_map>

#include "checker/transactions/components.h"

namespace ordeal::checker {
namespace {

constexpr std::uint32_t no_vertex = std::numeric_limits<std::uint32_t>::max();

enum class CycleKind : std::uint8_t { g0, g1c, g_single, g_nonadjacent, g2 };

struct Pattern {
  CycleKind kind = CycleKind::g2;
  PromisedOrder order = PromisedOrder::none;
  bool allows(Dependency why) const {
    return why == Dependency::ww || (why == Dependency::wr && kind != CycleKind::g0) ||
           (why == Dependency::rw && kind >= CycleKind::g_single);
  }
  bool parts_rw() const { return kind == CycleKind::g_nonadjacent; }  // no two rw may follow each other
};

// The graph that a search walks, always against the direction of the dependencies. A state is a transaction; if no two
// rw may follow each other, also whether the path to it ended with one. Between transactions there are auxiliary states
// that cost nothing: meetings (dependencies.h), and moments. A transaction that returned leads to the moment of its
// return, each moment to the next one, and the last moment before a call to the transaction that was called.
class StateGraph {
 public:
  struct Edge {
    std::uint32_t to;
    Dependency why;  // of the step that ends at `to`, if that is a transaction
  };

  StateGraph(const TransactionLog& log, const Dependencies& dependencies, const std::vector<TransactionId>& members,
             const Pattern& pattern)
      : log_(log), members_(members), pattern_(pattern), member_of_(log.size(), no_vertex) {
    for (std::uint32_t i = 0; i < members.size(); ++i) member_of_[members[i]] = i;
    layers_ = pattern.parts_rw() ? 2 : 1;
    if (pattern.order == PromisedOrder::real_time) sort_returned();
    if (pattern.order == PromisedOrder::session) link_sessions();
    const auto transactions = static_cast<std::uint32_t>(members.size()) * layers_;
    first_meeting_ = transactions;
    first_moment_ = transactions + static_cast<std::uint32_t>(dependencies.size() - dependencies.transactions());
    for (std::uint32_t state = 0; state < transactions; ++state) add_transaction(dependencies, state);
    for (std::size_t node = dependencies.transactions(); node < dependencies.size(); ++node) {
      for (const Dependencies::Edge& edge : dependencies.before(static_cast<std::uint32_t>(node))) {
        add(edge.from, Dependency::rw);
      }
      end_state();
    }
    for (std::uint32_t moment = 0; moment < returned_.size(); ++moment) {
      add(returned_[moment], Dependency::realtime);
      if (moment > 0) edges_.push_back({.to = first_moment_ + moment - 1, .why = Dependency::meeting});
      end_state();
    }
  }

  std::uint32_t size() const { return static_cast<std::uint32_t>(first_.size() - 1); }
  std::span<const Edge> edges(std::uint32_t state) const {
    return {edges_.data() + first_[state], first_[state + 1] - first_[state]};
  }
  bool is_transaction(std::uint32_t state) const { return state < first_meeting_; }
  TransactionId transaction(std::uint32_t state) const { return members_[state / layers_]; }
  std::uint32_t state(TransactionId id, bool after_rw) const {
    return member_of_[id] * layers_ + (after_rw && layers_ == 2 ? 1 : 0);
  }
  std::uint32_t layers() const { return layers_; }

 private:
  void end_state() { first_.push_back(static_cast<std::uint32_t>(edges_.size())); }

  void add(TransactionId from, Dependency why) {
    if (member_of_[from] != no_vertex) edges_.push_back({.to = state(from, why == Dependency::rw), .why = why});
  }

  void add_transaction(const Dependencies& dependencies, std::uint32_t state) {
    const TransactionId id = transaction(state);
    const bool after_rw = layers_ == 2 && state % 2 == 1;
    for (const Dependencies::Edge& edge : dependencies.before(id)) {
      const bool meets = edge.dependency() == Dependency::meeting;
      const Dependency why = meets ? Dependency::rw : edge.dependency();
      if (!pattern_.allows(why) || (after_rw && why == Dependency::rw)) continue;
      if (meets) {
        const auto number = static_cast<std::uint32_t>(edge.from - dependencies.transactions());
        edges_.push_back({.to = first_meeting_ + number, .why = Dependency::meeting});
      } else {
        add(edge.from, why);
      }
    }
    if (!before_in_session_.empty() && before_in_session_[state / layers_] != nobody) {
      add(before_in_session_[state / layers_], Dependency::process);
    }
    const auto later =
        std::lower_bound(returned_.begin(), returned_.end(), log_.called(id),
                         [&](TransactionId one, std::uint64_t called) { return log_.returned(one) < called; });
    if (later != returned_.begin()) {
      const auto moment = static_cast<std::uint32_t>(later - returned_.begin()) - 1;
      edges_.push_back({.to = first_moment_ + moment, .why = Dependency::meeting});
    }
    end_state();
  }

  void sort_returned() {
    std::copy_if(members_.begin(), members_.end(), std::back_inserter(returned_),
                 [&](TransactionId id) { return log_.outcome(id) == EventType::ok; });
    std::sort(returned_.begin(), returned_.end(),
              [&](TransactionId a, TransactionId b) { return log_.returned(a) < log_.returned(b); });
  }

  void link_sessions() {
    std::vector<std::uint32_t> by_call(members_.size());
    for (std::uint32_t i = 0; i < by_call.size(); ++i) by_call[i] = i;
    std::sort(by_call.begin(), by_call.end(),
              [&](std::uint32_t a, std::uint32_t b) { return log_.called(members_[a]) < log_.called(members_[b]); });
    before_in_session_.assign(members_.size(), nobody);
    std::unordered_map<std::uint32_t, TransactionId> last;
    for (const std::uint32_t member : by_call) {
      TransactionId& before = last.try_emplace(log_.session(members_[member]), nobody).first->second;
      before_in_session_[member] = before;
      if (log_.outcome(members_[member]) == EventType::ok) before = members_[member];
    }
  }

  const TransactionLog& log_;
  const std::vector<TransactionId>& members_;
  const Pattern pattern_;
  std::vector<std::uint32_t> member_of_;
  std::uint32_t layers_ = 1, first_meeting_ = 0, first_moment_ = 0;
  std::vector<TransactionId> returned_;           // in the order of their returns; used only for real time
  std::vector<TransactionId> before_in_session_;  // by transaction in `members`; used only for sessions
  std::vector<std::uint32_t> first_{0};
  std::vector<Edge> edges_;
};

// Looks for the shortest cycle that matches a pattern, starting from some transactions of each component.
class CycleSearch {
 public:
  CycleSearch(const TransactionLog& log, const Dependencies& dependencies, const std::vector<TransactionId>& members,
              const Pattern& pattern)
      : pattern_(pattern), graph_(log, dependencies, members, pattern), components_(components_of(graph_)) {}

  std::optional<Cycle> shortest() {
    for (const std::uint32_t start : starts()) {
      if (pattern_.kind < CycleKind::g_single) {
        walk(start, start, false);
      } else {
        for_each_missed(start, [&](std::uint32_t reader) { walk(reader, start, true); });
      }
      if (budget_ == 0 || (best_ && best_->steps.size() == 2)) break;
    }
    return std::move(best_);
  }

  std::vector<TransactionId> members() const {
    std::vector<TransactionId> found;
    for (std::uint32_t state = 0; graph_.is_transaction(state); state += graph_.layers()) {
      if (components_.has_cycle(state)) found.push_back(graph_.transaction(state));
    }
    return found;
  }

  std::uint32_t tangle(TransactionId id) const {
    const std::uint32_t state = graph_.state(id, false);
    return components_.has_cycle(state) ? components_.of[state] + 1 : 0;
  }

 private:
  // Visits those that read what `start` replaced.
  template <typename Visit>
  void for_each_missed(std::uint32_t start, const Visit& visit) const {
    for (const StateGraph::Edge& edge : graph_.edges(start)) {
      if (edge.why == Dependency::rw) visit(edge.to);
      if (edge.why != Dependency::meeting) continue;
      for (const StateGraph::Edge& further : graph_.edges(edge.to)) {
        if (further.why == Dependency::rw && further.to / graph_.layers() != start / graph_.layers()) visit(further.to);
      }
    }
  }

  // The states to start from: transactions on cycles, with a path that did not end with rw. If there are many, an even
  // selection, with those of small components first.
  std::vector<std::uint32_t> starts() const {
    constexpr std::size_t most = 2000;
    std::vector<std::pair<std::uint32_t, std::uint32_t>> states;
    for (std::uint32_t state = 0; graph_.is_transaction(state); state += graph_.layers()) {
      if (components_.has_cycle(state)) states.emplace_back(components_.sizes[components_.of[state]], state);
    }
    std::sort(states.begin(), states.end());
    std::vector<std::uint32_t> chosen;
    const std::size_t stride = states.size() / most + 1;
    for (std::size_t i = 0; i < states.size(); i += stride) chosen.push_back(states[i].second);
    return chosen;
  }

  struct Arrival {
    std::uint32_t after = no_vertex;  // the state from which this one was reached
    std::uint32_t length = 0;         // the number of transactions on the path
    Dependency why = Dependency::meeting;
  };

  // Searches from `begin`, against the dependencies, for the transaction of `end`. `after_rw`: the last step of the
  // cycle is that `end` replaced what `begin` had read. Keeps the path if it is the shortest so far.
  void walk(std::uint32_t begin, std::uint32_t end, bool after_rw) {
    const std::size_t most = best_ ? best_->steps.size() - 1 : no_vertex;
    arrivals_.clear();
    arrivals_[begin] = {.length = after_rw ? 1U : 0U};
    std::deque<std::uint32_t> open{begin};
    while (!open.empty() && budget_ > 0) {
      const std::uint32_t at = open.front();
      open.pop_front();
      const std::uint32_t length = arrivals_[at].length;
      if (length >= most) return;
      for (const StateGraph::Edge& edge : graph_.edges(at)) {
        if (--budget_ == 0) return;
        if (components_.of[edge.to] != components_.of[end]) continue;
        const bool only_one_rw = pattern_.kind == CycleKind::g_single;
        if (only_one_rw && (edge.why == Dependency::rw || is_meeting_of_readers(edge.to))) continue;
        const bool is_step = graph_.is_transaction(edge.to);
        if (is_step && graph_.transaction(edge.to) == graph_.transaction(end)) {
          // It would follow the cycle's last step, which is an rw as well.
          if (pattern_.parts_rw() && edge.why == Dependency::rw) continue;
          keep(at, edge.why, begin, end, after_rw);
          return;
        }
        const auto [known, is_new] = arrivals_.try_emplace(edge.to, Arrival());
        const std::uint32_t next = length + (is_step ? 1 : 0);
        if (!is_new && known->second.length <= next) continue;
        known->second = {.after = at, .length = next, .why = edge.why};
        is_step ? open.push_back(edge.to) : open.push_front(edge.to);
      }
    }
  }

  bool is_meeting_of_readers(std::uint32_t state) const {
    return !graph_.is_transaction(state) && !graph_.edges(state).empty() &&
           graph_.edges(state)[0].why == Dependency::rw;
  }

  void keep(std::uint32_t last, Dependency closes, std::uint32_t begin, std::uint32_t end, bool after_rw) {
    Cycle cycle{.anomaly = Anomaly::g0, .steps = {}};
    TransactionId from = graph_.transaction(end);
    Dependency why = closes;
    for (std::uint32_t at = last; at != no_vertex; at = arrivals_[at].after) {
      if (!graph_.is_transaction(at)) continue;
      cycle.steps.push_back({.from = from, .to = graph_.transaction(at), .why = why});
      from = graph_.transaction(at);
      why = arrivals_[at].why;
    }
    if (after_rw)
      cycle.steps.push_back({.from = graph_.transaction(begin), .to = graph_.transaction(end), .why = Dependency::rw});
    cycle.steps = without_detours(std::move(cycle.steps));
    cycle.anomaly = name_of(cycle.steps);
    if (!best_ || cycle.steps.size() < best_->steps.size()) best_ = std::move(cycle);
  }

  // A path that visits a transaction twice contains a shorter cycle between the two visits.
  static std::vector<CycleStep> without_detours(std::vector<CycleStep> steps) {
    for (std::size_t length = 2; length < steps.size(); ++length) {
      for (std::size_t begin = 0; begin + length <= steps.size(); ++begin) {
        if (steps[begin].from != steps[begin + length - 1].to) continue;
        const auto first = steps.begin() + static_cast<std::ptrdiff_t>(begin);
        return {first, first + static_cast<std::ptrdiff_t>(length)};
      }
    }
    return steps;
  }

  const Pattern pattern_;
  StateGraph graph_;
  Components components_;
  std::unordered_map<std::uint32_t, Arrival> arrivals_;
  std::optional<Cycle> best_;
  std::size_t budget_ = 20'000'000;  // edges that may be followed, so that components of millions do not take for ever
};

// Whether finding the first cycle makes it pointless to look for one of the other kind.
bool implies(Anomaly found, CycleKind kind, PromisedOrder order) {
  const auto place = static_cast<std::size_t>(found);
  const auto found_kind = static_cast<CycleKind>(place % 5);
  if (place / 5 != 0 && place / 5 != static_cast<std::size_t>(order)) return false;
  if (found_kind <= CycleKind::g1c) return kind <= CycleKind::g1c && found_kind <= kind;
  return kind >= found_kind;
}

std::vector<TransactionId> all_that_happened(const TransactionLog& log) {
  std::vector<TransactionId> all;
  for (TransactionId id = 0; id < log.size(); ++id) {
    if (log.happened(id)) all.push_back(id);
  }
  return all;
}

}  // namespace

Anomaly name_of(const std::vector<CycleStep>& steps) {
  const auto count = [&](Dependency why) {
    return std::count_if(steps.begin(), steps.end(), [&](const CycleStep& step) { return step.why == why; });
  };
  bool side_by_side = false;
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const CycleStep& next = steps[(i + 1) % steps.size()];
    side_by_side = side_by_side || (steps[i].why == Dependency::rw && next.why == Dependency::rw);
  }
  const auto rw = count(Dependency::rw);
  const CycleKind kind = rw > 1                      ? (side_by_side ? CycleKind::g2 : CycleKind::g_nonadjacent)
                         : rw == 1                   ? CycleKind::g_single
                         : count(Dependency::wr) > 0 ? CycleKind::g1c
                                                     : CycleKind::g0;
  const std::size_t order = count(Dependency::realtime) > 0 ? 2 : count(Dependency::process) > 0 ? 1 : 0;
  return static_cast<Anomaly>(order * 5 + static_cast<std::size_t>(kind));
}

std::vector<std::uint32_t> tangles(const TransactionLog& log, const Dependencies& dependencies) {
  const std::vector<TransactionId> all = all_that_happened(log);
  const CycleSearch search(log, dependencies, all, {.kind = CycleKind::g2, .order = PromisedOrder::real_time});
  std::vector<std::uint32_t> tangles(log.size(), 0);
  for (const TransactionId id : all) tangles[id] = search.tangle(id);
  return tangles;
}

std::vector<Cycle> find_cycles(const TransactionLog& log, const Dependencies& dependencies) {
  const auto members = [&](const std::vector<TransactionId>& among, PromisedOrder order) {
    return CycleSearch(log, dependencies, among, {.kind = CycleKind::g2, .order = order}).members();
  };
  const std::vector<TransactionId> in_time = members(all_that_happened(log), PromisedOrder::real_time);
  const std::vector<TransactionId> alone = members(in_time, PromisedOrder::none);
  std::vector<Cycle> found;
  for (const PromisedOrder order : {PromisedOrder::none, PromisedOrder::session, PromisedOrder::real_time}) {
    for (const CycleKind kind :
         {CycleKind::g0, CycleKind::g1c, CycleKind::g_single, CycleKind::g_nonadjacent, CycleKind::g2}) {
      const bool known = std::any_of(found.begin(), found.end(),
                                     [&](const Cycle& cycle) { return implies(cycle.anomaly, kind, order); });
      if (known) continue;
      const std::vector<TransactionId>& among = order == PromisedOrder::none ? alone : in_time;
      std::optional<Cycle> cycle = CycleSearch(log, dependencies, among, {.kind = kind, .order = order}).shortest();
      if (cycle) found.push_back(std::move(*cycle));
    }
  }
  return found;
}

}  // namespace ordeal::checker
