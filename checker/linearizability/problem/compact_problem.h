// The operations of one key, stored compactly and prepared for an engine. Used for whole histories, while witnesses use
// the KeyHistory of problem.h.  Pure. One thread at a time may collect and prepare a key, but different keys may be
// prepared at the same time.
//
//   KeyOperations key;                                             // in the order of the calls
//   const auto slot = key.call(position of the call);
//   if (const auto effect = effect_of(operation, ...)) {          // if it says nothing, the slot stays as it is
//     key.complete(slot, position of the completion, *effect);    // ok, or a failed cas that observes
//     key.leave_open(slot, *effect);                              // info, or the history ended first
//   }
//   KeyProblem problem = prepare_compact(key, model, initial, vocabulary);
//   search(problem.problem(), budget);
//
// Positions count the events of the whole history. 32 bits are enough for four thousand million of them.

#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "checker/linearizability/problem/growing_array.h"
#include "checker/linearizability/problem/problem.h"

namespace ordeal::checker {

// Only 24 bytes, since a history may have ten million of them.
struct KeyOperation {
  static constexpr std::uint32_t forever = PreparedOperation::forever;
  enum class Kind : std::uint8_t {
    nothing,   // it tells nothing (a fail, an info read), or is not known yet
    needs,     // value: Effect::needs
    makes,     // value: Effect::makes
    forbids,   // value: Effect::forbids
    cas,       // value: Effect::needs; KeyOperations::seconds[more]: Effect::makes
    argument,  // for Model's steps; the value is Effect::argument and complete
    steps,     // for Model's steps; KeyOperations::steps[more] is the effect
  };

  std::uint32_t called = 0;
  std::uint32_t returned = forever;  // forever: it ended as info, or never
  Atom value = {};
  std::uint32_t more = 0;
  Kind kind = Kind::nothing;
  Verb f = verb::read;  // only with `argument`
};
static_assert(sizeof(KeyOperation) == 24);

struct KeyOperations {
  GrowingArray<KeyOperation> operations;  // in the order of their calls
  std::vector<Atom> seconds;
  std::vector<Effect> steps;

  // Adds an operation that is called now, and returns its slot.
  std::uint32_t call(std::uint32_t position) {
    operations.push_back({.called = position});
    return static_cast<std::uint32_t>(operations.size() - 1);
  }
  // For an operation that returned ok, or for a failed cas that observes the value.
  void complete(std::uint32_t slot, std::uint32_t position, const Effect& effect);
  // For an operation that ended as info, or never.
  void leave_open(std::uint32_t slot, const Effect& effect);
  // For callers that fill in an operation themselves: returns `more` for a cas that makes this value.
  std::uint32_t add_second(Atom makes) {
    // Reserves room for one operation in four, so that the first few do not each allocate.
    if (seconds.empty()) seconds.reserve(operations.capacity() / 4);
    seconds.push_back(makes);
    return static_cast<std::uint32_t>(seconds.size() - 1);
  }

  Effect effect(const KeyOperation& operation) const;
  bool any_steps() const;
  std::size_t bytes() const {
    return sizeof(KeyOperation) * operations.size() + sizeof(Atom) * seconds.capacity() +
           sizeof(Effect) * steps.capacity();
  }

 private:
  void note(KeyOperation& operation, const Effect& effect);
};

// Made by prepare_compact(). The KeyOperations and the vocabulary must outlive it.
struct KeyProblem final : Steps {
  const KeyOperations* source = nullptr;
  std::vector<PreparedOperation> prepared = {};  // without those that tell nothing, in the order of their calls
  std::unique_ptr<Machine> machine = {};
  StateId initial = 0;
  std::uint32_t state_count = 0;  // as of when it was prepared

  // A problem about all of `prepared`, or about a part of it.
  Problem problem(std::span<const PreparedOperation> of) {
    return {.operations = of, .initial = initial, .state_count = state_count, .steps = this};
  }
  Problem problem() { return problem(prepared); }

  StateId step(StateId state, std::uint32_t operation) override {
    return machine->step(state, source->effect(source->operations[operation]));
  }
  std::size_t bytes() const override { return machine->bytes(); }
};

// `initial` is vocabulary.atom(model.initial(...)). It must have been determined before any key is prepared, since from
// then on the vocabulary must not grow.
KeyProblem prepare_compact(const KeyOperations& operations, const Model& model, Atom initial,
                           const Vocabulary& vocabulary);

}  // namespace ordeal::checker
