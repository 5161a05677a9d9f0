// Decides which commands of a template a run starts, and which may run together. Pure; one thread at a time.
//
// A run has at most one setup and one verifier, because each may assume that no other has changed the data. It has
// either one singleton driver, or serial and parallel drivers in a random order:
//
//   parallel   a--- b-----      a----
//   parallel   b------          a--
//   serial                 s---
//   anytime    c- c- c- c- c- c- c- c-

#pragma once

#include <optional>
#include <vector>

#include "harness/cluster/commands/test_template.h"
#include "nemesis/plan/draw.h"

namespace ordeal::harness {

class CommandSchedule {
 public:
  CommandSchedule(const std::vector<TestTemplate>& templates, std::size_t concurrency, std::uint64_t seed);

  const std::optional<TestCommand>& setup() const { return setup_; }
  const std::optional<TestCommand>& verifier() const { return verifier_; }  // without one, an `anytime` command
  std::vector<TestCommand> next_under_faults(const std::vector<CommandKind>& running);  // the commands to start now

 private:
  std::optional<TestCommand> choose(bool (*accepts)(CommandKind));

  nemesis::Draw random_;
  const std::size_t concurrency_;
  const TestTemplate commands_;
  std::optional<TestCommand> setup_, verifier_, next_driver_;
};

}  // namespace ordeal::harness
