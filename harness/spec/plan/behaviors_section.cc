#include "harness/spec/plan/client_behaviors.h"

#include <fmt/format.h>

#include "harness/spec/plan/plan_sections.h"

namespace ordeal::harness {

ValueType<ClientBehaviors> a_behavior_list() {
  static constexpr bool ClientBehaviors::* flags[] = {&ClientBehaviors::retry, &ClientBehaviors::pipeline,
                                                      &ClientBehaviors::abandon};
  static const auto indexes = a_list(a_choice("client behavior", {{"retry", 0}, {"pipeline", 1}, {"abandon", 2}}),
                                     "[retry, pipeline, abandon]", Items::any_number);
  const auto read = [](const Setting& setting) {
    ClientBehaviors behaviors;
    for (const std::int64_t index : indexes.read(setting)) behaviors.*flags[index] = true;
    return behaviors;
  };
  const auto print = [](const ClientBehaviors& behaviors) {
    std::vector<std::int64_t> enabled{0, 1, 2};
    std::erase_if(enabled, [&](std::int64_t index) { return !(behaviors.*flags[index]); });
    return indexes.print(enabled);
  };
  return {indexes, read, print};
}

}  // namespace ordeal::harness
