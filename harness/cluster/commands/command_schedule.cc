#include "harness/cluster/commands/command_schedule.h"

#include <algorithm>

namespace ordeal::harness {

CommandSchedule::CommandSchedule(const std::vector<TestTemplate>& templates, std::size_t concurrency,
                                 std::uint64_t seed)
    : random_(seed),
      concurrency_(concurrency),
      commands_(random_.one_of(templates)),
      setup_(choose([](CommandKind kind) { return kind == CommandKind::first; })),
      verifier_(choose(is_verifier)),
      next_driver_(choose(is_driver)) {
  if (!verifier_) verifier_ = choose([](CommandKind kind) { return kind == CommandKind::anytime; });
}

std::optional<TestCommand> CommandSchedule::choose(bool (*accepts)(CommandKind)) {
  TestTemplate candidates = commands_;
  std::erase_if(candidates, [&](const TestCommand& command) { return !accepts(command.kind); });
  return candidates.empty() ? std::nullopt : std::optional(random_.one_of(candidates));
}

std::vector<TestCommand> CommandSchedule::next_under_faults(const std::vector<CommandKind>& running) {
  using enum CommandKind;
  std::vector<TestCommand> next;
  const auto drivers = static_cast<std::size_t>(std::ranges::count_if(running, is_driver));
  if (next_driver_ && std::ranges::count(running, serial_driver) == 0 &&
      drivers < (next_driver_->kind == parallel_driver ? concurrency_ : 1)) {
    next.push_back(*next_driver_);
    next_driver_ = choose([](CommandKind kind) { return kind == serial_driver || kind == parallel_driver; });
    if (next.back().kind == singleton_driver) next_driver_.reset();
  }
  if (std::ranges::count(running, anytime) > 0) return next;
  if (const auto check = choose([](CommandKind kind) { return kind == anytime; })) next.push_back(*check);
  return next;
}

}  // namespace ordeal::harness
