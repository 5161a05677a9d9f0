// Compares the cost of the checks per group with 1 and with 1,000 groups, on the same million operations.

#include <fmt/format.h>

#include "checker/availability/availability_check.h"
#include "checker/groups/group_status.h"

namespace ordeal::checker {
namespace {

constexpr int operations = 1'000'000, keys = 10'000;

// One write in ten times out. A fault begins or ends every 10,000 operations.
double nanoseconds_per_operation(int groups, bool by_range) {
  AvailabilityCheck availability({.nodes = {}, .within = std::chrono::seconds(15)});
  GroupStatusCheck status;
  const auto observe = [&](const Event& event) { availability.observe(event), status.observe(event); };
  const auto key = [](int number) { return fmt::format("{:05}", number); };
  const std::vector<std::string> nodes{"n1", "n2", "n3"};
  const auto began = std::chrono::steady_clock::now();
  observe(group_event({.name = "store", .members = nodes, .is_role = true, .serves_clients = true}));
  for (int i = 0; i < groups; ++i) {
    const GroupKeys range{.from = key(i * keys / groups), .to = key((i + 1) * keys / groups)};
    observe(group_event({key(i), nodes, 2, {}, by_range ? range : GroupKeys{i, groups}}));
  }
  availability.begin({});
  for (int i = 0; i < operations; ++i) {
    if (i % 10'000 == 0) {
      const bool begins = i % 20'000 == 0;
      observe({.process = nemesis_process,
               .type = EventType::info,
               .f = "kill",
               .value = Map{{"id", 1},
                            {"phase", begins ? "injected" : "healed"},
                            {"affects", begins ? Map{{"nodes", List{"n3"}}} : Map()}}});
    }
    Event event{.time = std::chrono::milliseconds(i),
                .type = EventType::invoke,
                .f = "write",
                .key = key(i * 997 % keys),
                .node = "n1"};
    observe(event);
    event.type = i % 101 < 10 ? EventType::info : EventType::ok;
    observe(event);
  }
  return std::chrono::duration<double, std::nano>(std::chrono::steady_clock::now() - began).count() / operations;
}

}  // namespace
}  // namespace ordeal::checker

int main() {
  for (const bool by_range : {false, true}) {
    double one = 1e9, many = 1e9;
    for (int repeat = 0; repeat < 5; ++repeat) {
      one = std::min(one, ordeal::checker::nanoseconds_per_operation(1, by_range));
      many = std::min(many, ordeal::checker::nanoseconds_per_operation(1000, by_range));
    }
    fmt::print("{}: {:.0f} ns with 1 group, {:.0f} ns with 1,000, ratio {:.2f}\n", by_range ? "ranges" : "slots", one,
               many, many / one);
  }
}
