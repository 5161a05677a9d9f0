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
    {"name", "required; the folder in the store: letters, digits, `-`, `_`, `.`", false},
    {"target", "a name of `ordeal list targets`, or a path (with a slash, or ending in .yaml)"},
    {"hosts", "machines for the nodes, one each, by ssh: [user@a, user@b, user@c]; none: all run on this one"},
    {"nodes", "1 to 250, called n1, n2, ...; 3..5: the seed draws how many"},
    {"spares", "more nodes, which start only when a fault adds them"},
    {"duration", "how long clients work while faults strike"},
    {"seed", "decides every draw, of the schedule and of the workload; without it one is drawn and printed", false},
    {"clients", "each performs one operation at a time; 2n: two for each node"},
    {"rate", "operations a second over all clients; 0: as fast as answers come"},
    {"bursts",
     "{lasting: 500ms..3s, apart: 200ms..2s}: clients work for so long, then all rest, and then all begin at once"},
    {"value-bytes",
     "written numbers are padded with zeros to this length, up to 1000000; not for clients that are adapters"},
    {"timeout",
     "how long a client waits for an answer; unless given, longer than each pause of the plan, up to 10s; a range "
     "such as 100ms..3s: each client has one of its own"},
    {"pin", "a node to which every client talks, instead of all of them in turn"},
    {"workload.name",
     "what clients do; `ordeal list workloads` has the others, and the options of each; or `any`: drawn from the seed"},
    {"nemesis.interval", "mean time between injections"},
    {"nemesis.lasting", "how long a fault lasts that does not say so itself"},
    {"nemesis.at-once", "how many faults may be active at the same time; not more than there are nodes"},
    {"nemesis.episodes",
     "instead of interval and at-once: {faults: 2..4, apart: 1ms..1s, calm: 500ms..2s}; so many faults come "
     "together, apart or one into the next, and then none for the time of calm"},
    {"nemesis.faults", "each entry is one kind, and all come equally often; or `swarm`: the seed draws everything"},
    {"knobs", "what the target's file lets a plan choose, such as {timing: fast}"},
    {"checks", "what judges the run; unless given, all checks that the workload has"},
    {"promises",
     "what is judged where less than the most is promised, such as sequential of registers, or snapshot-isolation of "
     "transactions; unless given, what the target's file says"},
    {"availability", "the longest that writes may fail under load while one connected majority lasts"},
    {"recovery", "how soon after healing every node must serve a read"},
    {"check", "the limits of the search for an order of the operations; beyond them the verdict is unknown"},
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
      const std::string usual = key.has_default ? fmt::format(" ({})", line.substr(colon + 2)) : "";
      rows.push_back({"", name, fmt::format("{}{}", key.meaning, usual)});
    }
  }
  return rows;
}

}  // namespace ordeal::harness
