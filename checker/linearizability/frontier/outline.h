// The operations of one key, prepared for a walk along their events: bit masks of the open ones for each state.  One
// thread.
//
// A walk asks all the time which open operations need, forbid or make a state. So each state has a row with a mask of
// slots for each of these questions. A call or return changes one bit, and each question takes one load.

#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <vector>

#include "checker/linearizability/problem/problem.h"

namespace ordeal::checker {

class Outline {
 public:
  static constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();
  static constexpr std::size_t most_words = 16;  // for the counts of used optional operations

  enum class Kind : std::uint8_t { observer, write, cas, optional };

  struct Step {
    std::uint32_t called = 0, returned = 0;
    StateId needs = no_state, forbids = no_state, makes = no_state;
    std::uint32_t optional_class = none;
    Kind kind = Kind::observer;
  };

  // The masks contain open required operations only.
  struct Row {
    std::uint64_t observers = 0;                            // they succeed only in this state, and leave it unchanged
    std::uint64_t forbidders = 0;                           // they succeed in any other state, and leave it unchanged
    std::uint64_t cas = 0;                                  // they turn this state into another
    std::uint64_t writers = 0;                              // they turn any state into this one
    std::uint64_t makers = 0;                               // the writers, and every cas that makes this state
    std::uint32_t future_needs = 0, future_makes = 0;       // required operations that have not been called yet
    std::uint32_t first_maker = none, first_needer = none;  // classes of optional operations
    std::uint32_t total_needs = 0, total_makes = 0;
    bool asked = false;  // some operation can tell this state from others
  };

  // A class of equal optional operations, of which only the number used matters. That count is a field of `bits` bits
  // at `shift` of a word. The bit above it is always free, by which frontier.cc compares all fields of a word at once.
  struct Class {
    StateId needs = no_state, makes = no_state;
    std::uint32_t next_maker = none, next_needer = none;
    std::uint32_t total = 0, called = 0;
    std::uint32_t word = 0, shift = 0;
    std::uint64_t mask = 0;  // of the field, shifted down to bit 0
  };

  // False: this layout does not suit the problem (an operation transforms, or there are too many kinds of optional ones
  // to count).
  bool lay_out(const Problem& problem);
  // Goes back to before the first event.
  void rewind();

  std::size_t bytes() const {
    return steps.capacity() * sizeof(Step) + rows.capacity() * sizeof(Row) + classes.capacity() * sizeof(Class) +
           4 * dropped_.capacity();
  }

  std::vector<Step> steps;  // those that matter, in the order of their calls
  std::vector<Row> rows;    // one for each state, and one for all states that nobody can tell apart
  std::vector<Class> classes;
  std::size_t words = 0;
  std::uint64_t guards[most_words] = {};  // the free bit above each field
  StateId initial = 0;
  std::uint32_t last_forbidding_return = 0;

 private:
  bool count(const Problem& problem);
  void drop_useless(const Problem& problem);
  std::uint32_t class_of(StateId needs, StateId makes);
  bool give_fields();

  std::vector<std::uint32_t> optional_;  // indices of operations
  std::vector<bool> dropped_;            // for each of optional_
};

}  // namespace ordeal::checker
