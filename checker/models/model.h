// Models: the sequential specifications that histories are compared with.  Pure; any thread.
//
// A model is one line of a table: a few functions without any state. What an operation does is stated once, as an
// Effect. Everything else follows from that: the step, the reason for a refusal, and the rules by which an engine may
// skip work. For a register that holds 4:
//
//   read -> 4      {needs 4}              accepted, the state stays 4
//   write 7        {makes 7}              accepted in every state
//   cas [5, 6]     {needs 5, makes 6}     refused: it holds 4
//   failed cas     {forbids 5}            accepted: it does not hold 5
//   append 7       {steps, argument 7}    accepted; the next state is computed by the model's step
//
// How each model looks in a history (-> is followed by what an ok completion carries; `nil` if nothing is said):
//   register        read -> v;  write v
//   cas-register    the same, and cas [expected, new]
//   kv              get -> v;  put v;  delete;  cas [expected, new].  nil: there is no such key. read and write are
//                   other names of get and put
//   mutex           acquire;  release
//   owned-mutex     the same; the owner, who alone may release, is the operation's value, or, with nil, its process
//   kv-append       get -> "ab";  put "a";  append "b".  Strings
//   list-append     read -> [1, 2];  append 2.  Lists. get is another name of read
//   multi-register  txn [["read", "x", nil], ["write", "y", 2]] -> [["read", "x", 1], ["write", "y", 2]].  "r" and "w"
//                   are other names; so are read {"x": nil} -> {"x": 1} and write {"y": 2}. All begin with the same
//                   value
//   kv-revisions    as kv, with the store's revision: models/kv_revisions.h
//
// To add a model: its file beside this one, its name in ModelName (checker/linearizable.h), its line in model.cc.

#pragma once

#include <array>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "checker/compact_event.h"
#include "checker/history.h"
#include "checker/linearizable.h"
#include "checker/value.h"

namespace ordeal::checker {

class Machine;            // checker/models/machine.h
struct MachineMaterials;  // the same

// A call with its completion, without strings.
struct CompactOperation {
  std::uint64_t event = 0;             // index of the call, for error messages ...
  std::uint64_t completion_event = 0;  // ... and of the completion, if there is one
  Process process = 0;
  KeyId key = no_key;
  Verb f = verb::read;
  EventType outcome = EventType::info;
  bool mismatch = false;
  Atom argument = {}, second = Atom::absent();  // from the call, as in CompactEvent
  Atom result = Atom::absent();                 // from the completion; absent for info
};
// `completion`: nullptr if the history ended first.
CompactOperation compact_operation(const CompactEvent& call, const CompactEvent* completion);
CompactOperation compact_operation(const Operation& operation, Vocabulary& vocabulary);

struct Effect {
  Atom needs = Atom::absent();    // refused in every other state
  Atom forbids = Atom::absent();  // refused in this state
  Atom makes = Atom::absent();    // the next state, if it does not depend on the present one
  // If set, none of the three above is, and Model::step computes the next state from the fields below.
  bool steps = false;
  bool refusable = false;         // only with `steps`: some states refuse it
  bool reads_only = false;        // it never changes the state, so it does not matter if it ended as info
  bool nil_says_nothing = false;  // only with `steps`: reads of nil in `result` stand for unknown values
  Verb f = verb::read;
  KeyId key = no_key;                           // needed if the state contains several keys
  Atom argument = {}, second = Atom::absent();  // as in CompactOperation
  Atom result = Atom::absent();                 // absent: unknown, or it need not be compared
};

// The same with full values, for messages and for the brute force, which shares as little as possible with the engines.
struct FullEffect {
  std::optional<Value> needs = {}, forbids = {}, makes = {};
  std::optional<Value> (*step)(const Value& state, const FullEffect& effect) = nullptr;  // with Effect::steps
  bool reads_only = false, nil_says_nothing = false;
  Verb f = verb::read;
  std::optional<std::string> key = {};
  Value argument = {};
  std::optional<Value> second = {}, result = {};
};

// What Model::effect returns for a function whatever its values are (but see Model::fast_path_needs_texts).
enum class FastPathEffect : std::uint8_t {
  none,    // ask
  reads,   // {needs result, reads only}
  makes,   // {makes argument}
  swaps,   // {needs argument, makes second} if there is a second; if it failed and that observes: {forbids argument}
  appends  // {steps, f, argument}
};
// One entry for each Verb below `verbs`.
class FastPathEffects {
 public:
  static constexpr std::size_t verbs = 16;  // functions with a higher number have no entry
  struct Line {
    Verb f;
    FastPathEffect effect;
  };
  constexpr FastPathEffects(std::initializer_list<Line> lines) {
    for (const Line& line : lines) effects_[line.f] = line.effect;
  }
  constexpr FastPathEffect operator[](Verb f) const { return f < verbs ? effects_[f] : FastPathEffect::none; }

 private:
  std::array<FastPathEffect, verbs> effects_ = {};
};

// What in the responses shows the order of the writes, so that no search is needed.
enum class OrderShownBy : std::uint8_t { nothing, appends, revisions };

struct Model {
  ModelName name;
  std::string_view text;  // its name on the command line
  std::string_view noun;  // what messages call the object: "register"
  // Returns the initial state for `asked` (nil: the model's usual one). Throws std::invalid_argument.
  Value (*initial)(const Value& asked);
  // For an operation that is ok or info, or, if has_cas, for a failed cas that observes; use effect_of() instead.
  // Throws MalformedHistory for an f or a value that the model does not know.
  Effect (*effect)(const CompactOperation& operation, const Vocabulary& vocabulary);
  // A faster way to get the same result for most operations for which effect() may be called.
  FastPathEffects fast_path = {};
  bool fast_path_needs_texts = false;  // `fast_path` applies only to strings; use effect() for other values
  bool has_cas = false;                // a failed one may observe the state
  bool keys_are_independent = true;    // each key is judged by itself
  std::optional<Value> (*step)(const Value& state, const FullEffect& effect) = nullptr;  // for effects with `steps`
  // Makes smaller states and faster steps than `step` on values; nullptr: not needed.
  std::unique_ptr<Machine> (*machine)(const MachineMaterials& materials) = nullptr;
  OrderShownBy order = OrderShownBy::nothing;
  std::string (*state_text)(const Value& state) = nullptr;  // words for a state; nullptr: to_string
};

const Model& model_of(ModelName name);
std::string state_text(const Model& model, const Value& state);

// What the operation does; nullopt if it tells nothing: it failed (and is no cas that observes), it only read and ended
// as info, or it is a read of nil that LinearizableOptions::nil_reads_say_nothing ignores.
std::optional<Effect> effect_of(const CompactOperation& operation, const Model& model,
                                const LinearizableOptions& options, const Vocabulary& vocabulary);

// Whether its outcome allows it to tell anything; effect_of() checks this first.
bool says_something(const CompactOperation& operation, const Model& model, const LinearizableOptions& options);

FullEffect full(const Effect& effect, const Model& model, const Vocabulary& vocabulary);
// The next state; nullopt: the model refuses.
std::optional<Value> step(const Value& state, const FullEffect& effect);
// Why step() refused: "in that state, a read cannot return 0".
std::string refusal(const Value& state, const FullEffect& effect, const Operation& operation);

// For use by models: throws because of an operation that `model` does not know.
[[noreturn]] void refuse_unknown(const CompactOperation& operation, std::string_view model, std::string_view known,
                                 const Vocabulary& vocabulary);

}  // namespace ordeal::checker
