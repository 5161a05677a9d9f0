#include "harness/run/evidence/behaviors.h"

#include <fmt/format.h>

#include <fstream>

#include "harness/record/directory/coverage_environment.h"
#include "harness/record/directory/run_directory.h"
#include "harness/record/events/fault_spans.h"
#include "harness/record/results/trait.h"

namespace ordeal::harness {
namespace {

namespace fs = std::filesystem;

constexpr const char* behaviors_file = "behaviors.txt";

// "fsync 1", "fsync 2-4", "fsync 5-16", ...
std::string interruption_point(const FaultSpan& fault) {
  constexpr std::int64_t base = 4;
  if (fault.event.empty()) return "time";
  if (fault.event_count <= 1) return fault.event + " 1";
  std::int64_t last = base;
  while (last < fault.event_count && last <= INT64_MAX / base) last *= base;
  return fmt::format("{} {}-{}", fault.event, last / base + 1, last);
}

}  // namespace

void save_behaviors(const fs::path& run, const std::vector<Trait>& traits, const std::vector<FaultSpan>& faults) {
  Behaviors behaviors;
  for (const Trait& trait : traits)
    behaviors.insert(
        {is_log_template(trait.text) ? BehaviorKind::log_template : BehaviorKind::event, trait.text, trait.times});
  for (const FaultSpan& fault : faults) {
    if (!fault.effect) continue;
    const std::string activity = fault.during.empty() ? "any" : fault.during;
    behaviors.insert(
        {BehaviorKind::interruption, fmt::format("{} / {} / {}", activity, interruption_point(fault), fault.kind)});
  }
  std::string lines;
  for (const auto& [kind, text, times] : behaviors)
    lines += fmt::format("{} {} {}\n", static_cast<int>(kind), times, text);
  fs::create_directories(run / coverage_directory);
  write_file(run / coverage_directory / behaviors_file, lines);
}

Behaviors load_behaviors(const fs::path& run) {
  Behaviors behaviors;
  std::ifstream file(run / coverage_directory / behaviors_file);
  int kind = 0;
  std::uint64_t times = 0;
  for (std::string text; std::getline((file >> kind >> times).ignore(), text);)
    behaviors.insert({static_cast<BehaviorKind>(kind), text, times});
  return behaviors;
}

}  // namespace ordeal::harness
