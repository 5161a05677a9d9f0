// All models and checks by which a history can be judged. `--model`, its value `auto` and the help text are made from
// this table. Pure; any thread.

#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "checker/event_check.h"
#include "checker/linearizable.h"

namespace ordeal::checker {

// The models that take settings of their own, or stand in for one that does.
enum class ModelFamily : std::uint8_t { other, transactions, long_fork, bank };

struct Judge {
  std::string_view name;                                           // the name for --model
  std::string_view operations;                                     // as they appear in a history: "read -> v, write v"
  std::string_view promise;                                        // what is checked, in words
  std::optional<ModelName> model = {};                             // judged by check_linearizable; else ...
  std::function<std::unique_ptr<ObjectCheck>()> event_check = {};  // ... by this check
  // The check for our own runs, of which more is known: all objects began empty, and all are read at the end.
  // Empty: event_check.
  std::function<std::unique_ptr<EventCheck>()> check_of_run = {};
  // Another judge of the same operations that demands less. Where this one finds a violation and the milder one none,
  // it depends on what the system promised, which a history does not say.
  std::string_view weaker = {};
  // A stricter model of the same operations, which is checked first: a history that passes it needs no event_check.
  std::optional<ModelName> stronger = {};
  ModelFamily family = ModelFamily::other;
  std::optional<Value> empty = {};    // the state of a new object, if the check would otherwise infer one
  bool keys_are_independent = false;  // the check of a run can examine each key alone
  bool stops_at_violation = false;    // it misses whatever follows the first violation of an object

  std::optional<ModelName> first_model() const { return model ? model : stronger; }
  std::string_view name_in_plans() const { return model == ModelName::cas_register ? "linearizable" : name; }
};

const std::vector<Judge>& judges();
const Judge* judge_named(std::string_view name);      // nullptr: there is none
const Judge* judge_of_check(std::string_view check);  // the same by name_in_plans()

}  // namespace ordeal::checker
