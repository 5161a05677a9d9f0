// Appends steps to a script, and invents the names that they need. Pure; one thread.
//
//   const Heal partition = builder.cut({"L"}, {"F", "G"});     - cut: {as: c1, between: L, and: [F, G]}
//   builder.heal(partition);                                   - heal: c1

#pragma once

#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/spec/script/script.h"

namespace ordeal::harness::generate {

using script::Duration;
using script::Heal;
using script::Names;

script::Expectation any_outcome();

class Builder {
 public:
  explicit Builder(int last_number = 0) : last_number_(last_number) {}

  std::string name(char prefix) { return prefix + std::to_string(++last_number_); }
  void add(script::Action action) { steps_.push_back({.action = std::move(action)}); }
  const std::vector<script::Step>& steps() const { return steps_; }
  std::vector<script::Step> take_steps() { return std::exchange(steps_, {}); }

  // Each of these injects a fault, and returns the step that heals it.
  Heal kill(const Names& nodes);
  Heal pause(const Names& nodes);
  Heal fail_power(const Names& nodes, bool torn);
  Heal inject(const nemesis::Fault& fault, const Names& nodes);
  Heal inject(const nemesis::Packets& fault, const script::Links& links);
  Heal cut(const Names& some, const Names& others);
  Heal drop(const Names& from, const Names& to);
  Heal delay(const Names& from, const Names& to, Duration by, bool reorder = false);

  // Makes the last step, which injects a fault, interrupt this activity: at `point`, or else immediately.
  void interrupt(std::string_view activity, const std::optional<nemesis::Trigger>& point);

  // `Heal{}` stands for a fault that was not injected, and is ignored.
  void heal(const Heal& fault);
  void heal(std::initializer_list<Heal> faults);  // in one step; not for kills and pauses

  // Sends the call from a new client, and returns the step that accepts any response.
  script::Receive send(script::Call call);
  // Requests a leadership transfer, and accepts any outcome.
  void transfer(const std::string& from, const std::string& to, Duration timeout);

  Heal add_named(char prefix, script::Inject inject);

 private:
  std::vector<script::Step> steps_;
  int last_number_;
};

}  // namespace ordeal::harness::generate
