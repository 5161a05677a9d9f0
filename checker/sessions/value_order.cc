#include "checker/sessions/value_order.h"

#include <algorithm>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "checker/sessions/touched_values.h"
#include "checker/sessions/value_graph.h"

namespace ordeal::checker {
namespace {

// A read of nil, which may stand for an unknown value, unless the register began with nil.
bool says_nothing(const RegisterOperation& operation) {
  return operation.found.is_nil() && operation.left.is_absent();
}

struct LastTouches {
  Touch read, written;
};
struct TouchRows {  // for promises that do not order the reads, or the writes, of a process
  TouchRow reads, writes;
};

class ValueOrderSearch {
 public:
  ValueOrderSearch(const RegisterOperations& operations, Atom initial, const Demands& demands, std::uint64_t end)
      : operations_(operations), demands_(demands), end_(end) {
    versions_.push_back({.value = initial, .took_effect = true});
  }

  std::optional<OrderFault> fault() {
    number_versions();
    find_reads();
    settle_effects();
    join_swapped();
    if (fault_) return fault_;
    follow_sessions();
    if (asks(Demand::real_time)) follow_time();
    if (fault_) return fault_;
    const GraphNode newest[] = {newest_node()};
    const std::vector<ValueEdge> cycle = graph_.cycle(newest);
    if (cycle.empty()) return std::nullopt;
    OrderFault circle;
    for (const ValueEdge& edge : cycle) {
      circle.steps.push_back(step({edge.earlier, edge.first}, {edge.later, edge.second}, edge.why));
    }
    return circle;
  }

 private:
  bool asks(Demand demand) const { return demands_[static_cast<std::size_t>(demand)]; }
  bool returned(const RegisterOperation& operation) const { return operation.place.completion < end_; }
  ValueStep step(const Touch& earlier, const Touch& later, Demand why) const {
    return {.earlier = versions_[earlier.version].value,
            .later = versions_[later.version].value,
            .why = why,
            .first = earlier.operation,
            .second = later.operation};
  }
  void blame(OrderFault fault) {
    if (!fault_) fault_ = std::move(fault);
  }
  void blame(OrderFault::Kind kind, std::uint32_t one, std::uint32_t other = 0) {
    blame({.kind = kind, .one = one, .other = other, .steps = {}});
  }

  void number_versions() {
    written_.assign(operations_.size(), not_a_version);
    by_value_.reserve(operations_.size());
    by_value_.emplace(versions_[initial_version].value, initial_version);
    for (std::uint32_t i = 0; i < operations_.size(); ++i) {
      const RegisterOperation& operation = operations_[i];
      if (operation.left.is_absent() || operation.place.call >= end_ || operation.failed) continue;
      written_[i] = static_cast<std::uint32_t>(versions_.size());
      by_value_[operation.left] = written_[i];
      versions_.push_back({.value = operation.left, .writer = i, .took_effect = returned(operation)});
    }
  }

  // Which version each operation found, if it took effect.
  void find_reads() {
    found_.assign(operations_.size(), not_a_version);
    for (std::uint32_t i = 0; i < operations_.size(); ++i) {
      const RegisterOperation& operation = operations_[i];
      const bool is_there = !operation.left.is_absent() || returned(operation);
      if (operation.found.is_absent() || operation.place.call >= end_ || operation.failed || !is_there) continue;
      const auto version = by_value_.find(operation.found);
      if (version != by_value_.end()) {
        found_[i] = version->second;
      } else if (returned(operation) && !says_nothing(operation)) {
        blame(OrderFault::Kind::unwritten, i);
      }
    }
  }

  // A value that was seen had been written by then; and if a cas wrote it, so had the value that the cas replaced.
  void settle_effects() {
    for (std::uint32_t i = 0; i < operations_.size(); ++i) {
      if (!returned(operations_[i]) || operations_[i].failed) continue;
      see(written_[i], i);
      see(found_[i], i);
    }
    for (std::uint32_t i = 0; i < operations_.size(); ++i) {
      if (written_[i] == not_a_version) continue;
      const HeldValue& version = versions_[written_[i]];
      if (!version.took_effect) {
        written_[i] = found_[i] = not_a_version;  // it may still come, or never
      } else if (!operations_[i].found.is_absent() && found_[i] == not_a_version) {
        blame(OrderFault::Kind::unwritten, i);
      } else if (version.seen < operations_[i].place.call) {
        blame(OrderFault::Kind::unwritten, version.seen_by);
      }
    }
  }

  void see(std::uint32_t version, std::uint32_t by) {
    const std::uint64_t when = operations_[by].place.completion;
    while (version != not_a_version && versions_[version].seen > when) {
      versions_[version].took_effect = true;
      versions_[version].seen = when;
      versions_[version].seen_by = by;
      const std::uint32_t writer = versions_[version].writer;
      version = writer == no_operation ? not_a_version : found_[writer];
    }
  }

  // Gives each version a node. Versions that cas operations replaced by one another share one.
  void join_swapped() {
    for (std::uint32_t i = 0; i < operations_.size() && asks(Demand::atomic_cas); ++i) {
      if (written_[i] == not_a_version || found_[i] == not_a_version) continue;
      HeldValue& found = versions_[found_[i]];
      if (found.replaced_by != not_a_version) {
        return blame(OrderFault::Kind::replaced_twice, versions_[found.replaced_by].writer, i);
      }
      found.replaced_by = written_[i];
      versions_[written_[i]].is_swapped = true;
    }
    for (HeldValue& first : versions_) {
      if (first.is_swapped) continue;
      std::uint32_t place = 0;
      first.node = graph_.add_node();
      for (std::uint32_t at = first.replaced_by; at != not_a_version; at = versions_[at].replaced_by) {
        versions_[at].node = first.node;
        versions_[at].place = ++place;
      }
    }
    // Versions that still have no place were replaced by one another in a circle.
    const auto left =
        std::ranges::find_if(versions_, [](const HeldValue& one) { return one.is_swapped && one.place == 0; });
    if (left == versions_.end()) return;
    OrderFault circle;
    const auto begin = static_cast<std::uint32_t>(left - versions_.begin());
    for (std::uint32_t at = begin; circle.steps.empty() || at != begin; at = versions_[at].replaced_by) {
      const std::uint32_t next = versions_[at].replaced_by, by = versions_[next].writer;
      circle.steps.push_back(step({at, by}, {next, by}, Demand::atomic_cas));
    }
    blame(std::move(circle));
  }

  void blame_order(const Touch& earlier, const Touch& later, Demand why) {
    const bool swapped = versions_[earlier.version].node == versions_[later.version].node;
    blame({.kind = swapped ? OrderFault::Kind::circle : OrderFault::Kind::from_the_begin,
           .steps = {step(earlier, later, why)}});
  }

  void come_before(const Touch& earlier, const Touch& later, Demand why) {
    if (!earlier.happened() || earlier.version == later.version) return;
    const HeldValue &one = versions_[earlier.version], &other = versions_[later.version];
    const bool swapped = one.node == other.node;
    if (swapped ? one.place > other.place : other.node == versions_[initial_version].node) {
      return blame_order(earlier, later, why);
    }
    if (swapped) return;
    graph_.add({.from = one.node,
                .to = other.node,
                .earlier = earlier.version,
                .later = later.version,
                .first = earlier.operation,
                .second = later.operation,
                .why = why});
  }
  void come_before(TouchRow& all, const Touch& later, Demand why) {
    if (const std::optional<Touch> impossible = all.come_before(later, why)) blame_order(*impossible, later, why);
  }

  void follow_sessions() {
    const bool reads_in_row = asks(Demand::writes_follow_reads) && !asks(Demand::monotonic_reads);
    const bool writes_in_row = asks(Demand::read_your_writes) && !asks(Demand::monotonic_writes);
    std::unordered_map<Process, LastTouches> sessions;
    std::unordered_map<Process, TouchRows> rows;
    for (std::uint32_t i = 0; i < operations_.size(); ++i) {
      const Touch read{found_[i], i}, written{written_[i], i};
      if (!read.happened() && !written.happened()) continue;
      LastTouches& session = sessions[operations_[i].process];
      TouchRows* row = nullptr;
      if (reads_in_row || writes_in_row) {
        row = &rows.try_emplace(operations_[i].process, TouchRows{{graph_, versions_}, {graph_, versions_}})
                   .first->second;
      }
      if (read.happened()) {
        if (asks(Demand::monotonic_reads)) come_before(session.read, read, Demand::monotonic_reads);
        if (writes_in_row) {
          come_before(row->writes, read, Demand::read_your_writes);
        } else if (asks(Demand::read_your_writes)) {
          come_before(session.written, read, Demand::read_your_writes);
        }
        session.read = read;
        if (reads_in_row) row->reads.push_back(read);
      }
      if (written.happened()) {
        if (asks(Demand::monotonic_writes)) come_before(session.written, written, Demand::monotonic_writes);
        if (reads_in_row) {
          come_before(row->reads, written, Demand::writes_follow_reads);
        } else if (asks(Demand::writes_follow_reads)) {
          come_before(session.read, written, Demand::writes_follow_reads);
        }
        session.written = written;
        if (writes_in_row) row->writes.push_back(written);
      }
    }
  }

  // Whatever had been seen before a write was called came before that write.
  void follow_time() {
    std::vector<std::uint32_t> seen, called;
    for (std::uint32_t i = 0; i < versions_.size(); ++i) {
      if (versions_[i].seen != never_seen) seen.push_back(i);
      if (versions_[i].writer != no_operation && versions_[i].took_effect) called.push_back(i);
    }
    const auto call = [&](std::uint32_t version) { return operations_[versions_[version].writer].place.call; };
    std::ranges::sort(seen, {}, [&](std::uint32_t version) { return versions_[version].seen; });
    std::ranges::sort(called, {}, call);
    TouchRow all(graph_, versions_);
    auto next = seen.begin();
    for (const std::uint32_t version : called) {
      for (; next != seen.end() && versions_[*next].seen < call(version); ++next) {
        all.push_back({*next, versions_[*next].seen_by});
      }
      come_before(all, {version, versions_[version].writer}, Demand::real_time);
    }
  }

  // The node of the value that was touched by the operation which returned last.
  GraphNode newest_node() const {
    const HeldValue* newest = &versions_.front();
    std::uint64_t when = 0;
    for (std::uint32_t i = 0; i < operations_.size(); ++i) {
      const std::uint32_t version = found_[i] != not_a_version ? found_[i] : written_[i];
      if (version == not_a_version || !returned(operations_[i]) || operations_[i].place.completion < when) continue;
      when = operations_[i].place.completion;
      newest = &versions_[version];
    }
    return newest->node;
  }

  const RegisterOperations& operations_;
  const Demands demands_;
  const std::uint64_t end_;
  std::vector<HeldValue> versions_;  // the initial one, and those that were written
  std::unordered_map<Atom, std::uint32_t, AtomHash> by_value_;
  std::vector<std::uint32_t> written_, found_;  // versions, by operation
  ValueGraph graph_{0};
  std::optional<OrderFault> fault_;
};

}  // namespace

std::optional<Atom> initial_of(const RegisterOperations& operations, const std::optional<Atom>& reported) {
  if (reported) return reported;
  std::unordered_set<Atom, AtomHash> written;
  for (const RegisterOperation& operation : operations) written.insert(operation.left);
  std::optional<Atom> initial;
  for (const RegisterOperation& operation : operations) {
    const bool is_known =
        operation.found.is_absent() || says_nothing(operation) || operation.failed || written.contains(operation.found);
    if (is_known || operation.place.completion == never_seen) continue;
    if (initial && *initial != operation.found) return std::nullopt;
    initial = operation.found;
  }
  return initial.value_or(Atom());
}

std::optional<Atom> ambiguous_value(const RegisterOperations& operations, Atom initial) {
  std::unordered_set<Atom, AtomHash> written{initial}, twice;
  for (const RegisterOperation& operation : operations) {
    if (operation.left.is_absent() || operation.failed) continue;
    if (!written.insert(operation.left).second) twice.insert(operation.left);
  }
  for (const RegisterOperation& operation : operations) {
    if (!operation.failed && twice.contains(operation.found)) return operation.found;
  }
  return std::nullopt;
}

std::optional<OrderFault> order_fault(const RegisterOperations& operations, Atom initial, const Demands& demands,
                                      std::uint64_t end) {
  return ValueOrderSearch(operations, initial, demands, end).fault();
}

}  // namespace ordeal::checker
