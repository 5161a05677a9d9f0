// Fits what a script needs to what can be done. A plan is a script without steps. Pure; any thread.

#pragma once

#include <string>
#include <vector>

#include "harness/spec/script/script.h"
#include "harness/spec/target/capabilities.h"

namespace ordeal::harness::script {

// What a plan may lose instead of being rejected. It never loses all of its faults or operations.
struct Optional {
  bool cas = false;
  bool faults = false;  // those that the target or the machine rules out
};

struct Obstacle {
  Lack lack;
  std::string setting{};  // the key of a plan that needs it; may be empty
  std::string text{};     // the reason, with the line of a step
};

struct Fit {
  std::vector<std::string> notes{};   // about what was left out
  std::vector<Obstacle> obstacles{};  // without duplicates, and at most one per step; empty: the script can run
};

Fit fit(Script& script, const Capabilities& capabilities, Optional optional = {});

// For a plan, whose open choices are made. Throws ConfigError, which cites `file`. Returns the notes.
std::vector<std::string> fit_plan(Plan& plan, const Capabilities& capabilities, const std::string& file,
                                  Optional optional = {});

}  // namespace ordeal::harness::script
