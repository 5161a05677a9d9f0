// The values that a register held, and which operations touched (read or wrote) them. From these value_order.cc makes
// its graph.  Pure.

#pragma once

#include <cstdint>
#include <optional>
#include <unordered_map>
#include <vector>

#include "checker/sessions/value_graph.h"
#include "checker/sessions/value_order.h"

namespace ordeal::checker {

inline constexpr std::uint64_t never_seen = OperationPlace::nowhere;
inline constexpr std::uint32_t initial_version = 0;
inline constexpr std::uint32_t no_operation = not_a_version;

// One value that the register held.
struct HeldValue {
  Atom value;
  std::uint32_t writer = no_operation;
  bool took_effect = false;
  std::uint32_t replaced_by = not_a_version;  // the value to which a cas changed it
  bool is_swapped = false;                    // a cas wrote it
  GraphNode node = 0;
  std::uint32_t place = 0;               // among the values of its node
  std::uint64_t seen = never_seen;       // when the first operation returned that read or wrote it,
  std::uint32_t seen_by = no_operation;  // and which one that was
};

// A version, and an operation that read or wrote it.
struct Touch {
  std::uint32_t version = not_a_version, operation = no_operation;
  bool happened() const { return version != not_a_version; }
};

// Values that were touched one after the other, by one process or by all. A later value can be said to come after all
// of them at once.
class TouchRow {
 public:
  TouchRow(ValueGraph& graph, const std::vector<HeldValue>& versions) : values_(graph), versions_(versions) {}

  void push_back(const Touch& touch) {
    const HeldValue& version = versions_[touch.version];
    Own& own = own_[version.node];
    own.places.push_back(values_.size());
    if (!own.last.happened() || version.place > versions_[own.last.version].place) own.last = touch;
    values_.push_back({.from = version.node, .earlier = touch.version, .first = touch.operation});
  }

  // Notes that all values of the row came before `later`. Returns the first for which that is impossible, because cas
  // operations led from `later` to it, or because `later` is the initial value.
  std::optional<Touch> come_before(const Touch& later, Demand why) {
    const HeldValue& version = versions_[later.version];
    Own& own = own_[version.node];
    if (own.last.happened() && versions_[own.last.version].place > version.place) return own.last;
    const ValueEdge target{.to = version.node, .later = later.version, .second = later.operation, .why = why};
    own.places.push_back(values_.size());
    std::optional<Touch> impossible;
    for (const std::size_t place : own.places) {  // links the values between these, which are of other nodes
      if (place > own.linked && version.node == versions_[initial_version].node) {
        impossible = Touch{values_[own.linked].earlier, values_[own.linked].first};
        break;
      }
      values_.come_before(own.linked, place, target);
      own.linked = place + 1;
    }
    own.linked = values_.size();
    own.places.clear();
    return impossible;
  }

 private:
  struct Own {                        // about the row and one node
    std::size_t linked = 0;           // so many values of the row are known to come before the node
    std::vector<std::size_t> places;  // in the row: the node's own values since then
    Touch last;                       // the last of the node's own values
  };
  ValuesInRow values_;
  const std::vector<HeldValue>& versions_;
  std::unordered_map<GraphNode, Own> own_;
};

}  // namespace ordeal::checker
