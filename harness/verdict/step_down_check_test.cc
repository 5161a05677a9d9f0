#include "harness/verdict/step_down_check.h"

#include <gmock/gmock.h>

#include "checker/status/leader_claim.h"

namespace ordeal::harness {
namespace {

checker::Event fault_affecting(const std::string& kind, checker::Map affects) {
  return {.process = checker::nemesis_process,
          .type = checker::EventType::info,
          .f = kind,
          .value = checker::Map{{"id", kind == "partition" ? 1 : 2}, {"affects", std::move(affects)}}};
}

checker::Event blocks_to_n1(checker::List senders) {
  return fault_affecting("partition", {{"links", checker::Map{{"n1", std::move(senders)}}}});
}

TEST(StepDownCheck, CountsOnlyClaimsOfANodeThatIsCutOffAndOtherwiseHealthy) {
  using enum checker::Verdict;
  const checker::Value n1("n1"), n2("n2"), n3("n3");
  const checker::Event leads = checker::leader_event({"n1", true}), follows = checker::leader_event({"n1", false});
  const checker::Event cut = blocks_to_n1({n2, n3}), healed = fault_affecting("partition", {});
  const checker::Event paused = fault_affecting("pause", {{"nodes", checker::List{n1}}});
  const struct {
    std::string about;
    std::vector<std::pair<int, checker::Event>> events;  // by second
    std::optional<checker::Verdict> verdict;
  } cases[] = {
      {"in time", {{1, cut}, {3, leads}, {9, follows}}, valid},
      {"late", {{1, cut}, {7, leads}}, unavailable},
      {"it still hears a majority", {{1, blocks_to_n1({n2})}, {7, leads}}, std::nullopt},
      {"healed", {{1, cut}, {2, healed}, {7, leads}}, std::nullopt},
      {"cut off twice", {{1, cut}, {3, healed}, {4, cut}, {7, leads}}, valid},
      {"paused", {{1, cut}, {2, paused}, {6, fault_affecting("pause", {})}, {7, leads}}, valid},
      {"another node leads", {{1, cut}, {7, checker::leader_event({"n2", true})}}, std::nullopt},
  };
  for (const auto& one : cases) {
    StepDownCheck check({"n1", "n2", "n3"});
    for (auto [second, event] : one.events) {
      event.time = std::chrono::seconds(second);
      check.observe(event);
    }
    const std::optional<checker::Finding> finding = check.finding(std::chrono::seconds(5));
    EXPECT_EQ(finding ? std::optional(finding->verdict) : std::nullopt, one.verdict) << one.about;
  }
}

}  // namespace
}  // namespace ordeal::harness
