// Looks for the fewest steps of a scenario that still fail. Pure, except for the question that it asks; one thread.
//
// Half of the steps are left out, then quarters, and so on down to single ones, from the end backwards. What is left is
// always a scenario:
//
//   - await: {leader: L}                  stays as long as a later step names L
//   - send: {as: w, at: L, write: 1}      takes its answer along, as a fault takes its healing
//   - answer: {to: w}
//
// What a step demands holds only if all steps before it were played. So the result demands nothing, and fails by its
// history alone.

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::harness {

inline constexpr std::string_view shrunk_scenario = "shrunk-scenario";  // its name, and so that of its file

// The text of a scenario, in pieces.
struct WrittenSteps {
  struct Step {
    std::string lines;
    std::string begins{}, ends{};  // the name of a call or a fault
  };
  std::string cluster;  // the lines that say on which cluster it is played
  std::vector<Step> steps;
};

// `yaml` is a valid scenario. nullopt: its keys and steps do not each begin a line.
std::optional<WrittenSteps> written_steps(const std::string& yaml);
std::string to_yaml(const WrittenSteps& scenario);

// nullopt: the time is up, and the fewest steps so far are the result.
using StepsStillFail = std::function<std::optional<bool>(const WrittenSteps& fewer)>;

WrittenSteps with_fewer_steps(WrittenSteps failing, const StepsStillFail& still_fail);

}  // namespace ordeal::harness
