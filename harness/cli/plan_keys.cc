#include "harness/cli/plan_keys.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>
#include <stdexcept>
#include <string>
#include <string_view>

#include "harness/config/plan.h"

namespace ordeal::harness {
namespace {

struct Key {
  std::string_view name;
  std::string_view meaning;
  bool has_default = true;
};

constexpr Key keys[] = {
    {"name", "Name of the plan's directory in the store: letters, digits, `-`, `_` and `.` (required)", false},
    {"target",
     "System under test: a name from `ordeal list targets`, or a path that contains a slash or ends in .yaml"},
    {"hosts", "SSH destinations, one per node, such as [user@a, user@b, user@c]; if empty, all nodes run locally"},
    {"nodes",
     "Number of nodes, from 1 to 250, named n1, n2, ...; with a range such as 3..5, the seed chooses the number"},
    {"spares", "Number of extra nodes that start only when a membership fault adds them"},
    {"duration", "How long the workload runs while faults are injected; `auto` is 10s, or longer on a slow target"},
    {"seed", "Seed for the fault schedule and the workload (default: random, and printed)", false},
    {"clients", "Number of clients, up to 10000, each running one operation at a time; 2n means two per node"},
    {"rate", "Total operations per second across all clients; 0 means no limit"},
    {"bursts", "Alternate between load and idle time, such as {duration: 500ms..3s, gap: 200ms..2s}"},
    {"value-bytes", "Pad written values with zeros to this length, up to 1000000; an adapter must declare `padding`"},
    {"client-behaviors",
     "List of `retry`, `pipeline` and `abandon`; `auto` is none, or a random choice if the workload is `any`"},
    {"timeout",
     "Request timeout; a range such as 100ms..3s gives each client its own. If unset, it grows to outlast the plan's "
     "longest pause, up to 10s"},
    {"pin",
     "Send all requests to this node, or with `leader` to the nodes that claim to lead, instead of to all nodes"},
    {"workload.name", "Workload from `ordeal list workloads`, or `any` to let the seed choose"},
    {"nemesis.interval",
     "Mean time between fault injections; a fault also waits while `max-concurrent` others are active"},
    {"nemesis.duration", "Duration of faults that do not set their own"},
    {"nemesis.max-concurrent", "Maximum number of concurrent faults, up to the number of nodes"},
    {"nemesis.episodes",
     "Inject faults in groups, such as {faults: 2..4, spacing: 1ms..1s, cooldown: 500ms..2s}; replaces interval and "
     "max-concurrent"},
    {"nemesis.faults",
     "Faults from `ordeal list faults`, each injected equally often, or `swarm` to let the seed choose faults and "
     "timing"},
    {"knobs", "Choices for the knobs that the target file defines, such as {timing: fast}"},
    {"checks", "Checks to run; if unset, all standard checks for the workload"},
    {"consistency",
     "Consistency models to check, such as sequential or snapshot-isolation; if empty, the target file decides"},
    {"availability", "How long writes may keep failing while a majority is connected"},
    {"recovery", "How soon every node must serve a read after all faults are healed"},
    {"check", "Time and memory limits of the checker; if it exceeds one, the verdict is unknown"},
};

const Key& key_named(const std::string& name) {
  const Key* key = std::ranges::find(keys, name, &Key::name);
  if (key == std::end(keys)) throw std::logic_error(name + ": describe this key of a plan in plan_keys.cc");
  return *key;
}

}  // namespace

std::vector<ListRow> plan_rows() {
  std::vector<ListRow> rows;
  std::istringstream lines(to_yaml(parse_plan("{name: x, seed: 1}", "a plan", {})));
  std::string section;
  for (std::string line; std::getline(lines, line);) {
    const std::size_t begin = line.find_first_not_of(' '), colon = line.find(':');
    if (begin == 0) section.clear();
    const std::string name = section + line.substr(begin, colon - begin);
    if (colon + 1 == line.size()) {
      section = name + ".";
    } else if (section != "workload." || name == "workload.name") {
      const Key& key = key_named(name);
      const std::string usual = key.has_default ? fmt::format(" (default: {})", line.substr(colon + 2)) : "";
      rows.push_back({"", name, fmt::format("{}{}", key.meaning, usual)});
    }
  }
  return rows;
}

}  // namespace ordeal::harness
