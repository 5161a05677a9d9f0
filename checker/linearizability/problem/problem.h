// One key's operations, prepared for a search: states are small numbers, events are positions.  Pure; any thread.
//
// Every algorithm of this folder reads this, and nothing else. There are only two kinds of operations left:
//   required  it returned ok (or is a failed cas that observed the state): it takes effect between call and return,
//   optional  it returned as info, or after the prefix that is asked about: it may take effect once, at any time
//             after its call, or never; `returned` is `forever`.

#pragma once

#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "checker/models/machine.h"

namespace ordeal::checker {

// Numbers the states in the order in which they are first seen.
class States {
 public:
  StateId id_of(const Value& value);
  const Value& operator[](StateId id) const { return *values_[id]; }
  std::size_t size() const { return values_.size(); }
  std::size_t bytes() const { return bytes_; }  // approximately, with what the values own

 private:
  std::unordered_map<Value, StateId, ValueHash> ids_;
  std::vector<const Value*> values_;  // pointers into ids_, whose nodes never move
  std::size_t bytes_ = 0;
};

struct PreparedOperation {
  static constexpr std::uint32_t forever = std::numeric_limits<std::uint32_t>::max();

  std::uint32_t source = 0;  // index of the original operation, for Steps and for messages
  // A position; positions ascend and may have gaps (for KeyHistory they count the key's events).
  std::uint32_t called = 0;
  std::uint32_t returned = forever;
  StateId needs = no_state;  // these three are the members of Effect, as numbers
  StateId forbids = no_state;
  StateId makes = no_state;
  bool transforms = false;  // none of the three above applies; Steps::step says what it does
  bool refusable = false;   // only if it transforms: Steps::step may return no_state
  bool reads_only = false;  // only if it transforms: it never changes the state

  bool optional() const { return returned == forever; }
  bool observes() const {  // it never changes the state
    return transforms ? reads_only : makes == no_state || makes == needs;
  }
  bool overwrites() const { return makes != no_state && needs == no_state; }
  bool total() const {  // every state accepts it, and it changes the state
    return transforms ? !refusable && !reads_only : overwrites();
  }
};

// Performs operations whose effect depends on the state (append, transactions).
class Steps {
 public:
  virtual ~Steps() = default;
  // The next state, which may be a new one, or no_state if the operation refuses. `source`: PreparedOperation's.
  virtual StateId step(StateId state, std::uint32_t source) = 0;
  virtual std::size_t bytes() const = 0;  // held, approximately
};

// The question to an algorithm: are these operations, which are in the order of their calls, linearizable?
struct Problem {
  std::span<const PreparedOperation> operations = {};
  StateId initial = 0;
  std::uint32_t state_count = 0;  // only states that `steps` creates later are not below this
  Steps* steps = nullptr;         // needed if an operation transforms
};

// The operations of one key in full, for witnesses. `operations` must outlive it. Engines that judge whole histories
// use compact_problem.h instead.
struct KeyHistory final : Steps {
  const Model* model = nullptr;
  std::span<const Operation> operations = {};     // in the order of their calls
  std::vector<FullEffect> effects = {};           // for each operation; empty for those that do not matter
  std::vector<PreparedOperation> prepared = {};   // those that matter, in the order of their calls
  std::vector<std::uint64_t> event_indices = {};  // Event::index for each position
  States known_states = {};
  StateId initial = 0;
  bool begins_in_the_middle = false;  // earlier events were left out, so `initial` is meaningless

  KeyHistory(const Model& of, std::span<const Operation> all) : model(&of), operations(all) {}
  Problem problem(std::span<const PreparedOperation> of) {
    return {.operations = of,
            .initial = initial,
            .state_count = static_cast<std::uint32_t>(known_states.size()),
            .steps = this};
  }
  StateId step(StateId state, std::uint32_t source) override;
  std::size_t bytes() const override { return known_states.bytes(); }
};

// Throws MalformedHistory if the model does not know an operation.
KeyHistory prepare(std::span<const Operation> operations, const LinearizableOptions& options);

// The operations as of the first `cut` positions: those called later are left out, those that return later optional.
std::vector<PreparedOperation> prefix(std::span<const PreparedOperation> prepared, std::uint32_t cut);

// The positions before `below` at which a required operation returns, ascending.
std::vector<std::uint32_t> sorted_returns(std::span<const PreparedOperation> operations,
                                          std::uint32_t below = PreparedOperation::forever);

bool any_transforms(std::span<const PreparedOperation> operations);

}  // namespace ordeal::checker
