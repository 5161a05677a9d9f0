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

struct Judge {
  std::string_view name;                                           // the name for --model
  std::string_view operations;                                     // as they appear in a history: "read -> v, write v"
  std::string_view promise;                                        // what is checked, in words
  std::optional<ModelName> model = {};                             // judged by check_linearizable; else ...
  std::function<std::unique_ptr<ObjectCheck>()> event_check = {};  // ... by this check
  // The check for our own runs, of which more is known: all objects began empty, and all are read at the end.
  std::unique_ptr<EventCheck> (*check_of_run)() = nullptr;
  // Another judge of the same operations that demands less. Where this one finds a violation and the milder one none,
  // it depends on what the system promised, which a history does not say.
  std::string_view weaker = {};
  // The name of a stricter judge of the same operations, which is asked first: a history that passes it keeps this
  // promise, too.
  std::string_view stronger = {};
};

const std::vector<Judge>& judges();
const Judge* judge_named(std::string_view name);  // nullptr: there is none
// The judge for an entry of a plan's `checks`: plans say "linearizable" for cas-register, all other names are the same.
// nullptr: there is none.
const Judge* judge_of_check(std::string_view check);

}  // namespace ordeal::checker
