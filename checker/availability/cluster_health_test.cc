#include "checker/availability/cluster_health.h"

#include <gtest/gtest.h>

#include "checker/status/status_check.h"

namespace ordeal::checker {
namespace {

Event nemesis_event(const std::string& f, Map value) {
  return {.process = nemesis_process, .type = EventType::info, .f = f, .value = std::move(value)};
}

Event fault(const std::string& kind, std::int64_t id, const std::string& phase, Map more) {
  Map value{{"id", id}, {"phase", phase}, {"fault", kind}};
  value.insert(value.end(), more.begin(), more.end());
  return nemesis_event(kind, std::move(value));
}

const Event n2_answers = nemesis_event(status_observation, {{"node", "n2"}, {"life", 1}});

struct HealthCase {
  std::string about;
  History reported;
  std::optional<Epoch> since;  // since when a majority of three nodes has been healthy; nullopt: there is none
};

void expect(const std::vector<HealthCase>& cases) {
  for (const HealthCase& one : cases) {
    SCOPED_TRACE(one.about);
    ClusterHealth health({"n1", "n2", "n3"});
    for (const Event& event : one.reported) health.observe(event);
    const auto& majority = health.majority();
    EXPECT_EQ(majority ? std::optional(majority->since) : std::nullopt, one.since);
  }
}

TEST(ClusterHealth, IsWhatTheEventsSayOfWhomTheyAffect) {
  const Map two{{"affects", Map{{"nodes", List{"n1", "n2"}}}}};
  const Map nobody{{"affects", Map()}};
  expect({
      {"nothing happened", {}, 0},
      {"two of three are struck", {fault("new-kind", 1, "injected", two)}, {}},
      {"and healed", {fault("new-kind", 1, "injected", two), fault("new-kind", 1, "healed", nobody)}, 2},
      {"a fault that struck nobody", {fault("new-kind", 1, "injected", nobody)}, 0},
      {"each is cut off from each",
       {fault("cut", 1, "injected",
              {{"affects", Map{{"links", Map{{"n1", List{"n2"}}, {"n2", List{"n3"}}, {"n3", List{"n1"}}}}}}})},
       {}},
      {"one way between two is cut, and each hears n3",
       {fault("cut", 1, "injected", {{"affects", Map{{"links", Map{{"n1", List{"n2"}}}}}}})},
       0},
      {"clients are cut off",
       {fault("cut", 1, "injected", {{"affects", Map{{"links", Map{{"clients", List{"n1"}}}}}}})},
       {}},
      {"two may refuse to run",
       {fault("damage", 1, "injected", two),
        fault("damage", 1, "healed", {{"affects", Map{{"doubtful", List{"n1", "n2"}}}}})},
       {}},
      {"and one of them answers",
       {fault("damage", 1, "injected", two),
        fault("damage", 1, "healed", {{"affects", Map{{"doubtful", List{"n1", "n2"}}}}}), n2_answers},
       3},
      {"but not one that is still loading",
       {fault("damage", 1, "injected", two),
        fault("damage", 1, "healed", {{"affects", Map{{"doubtful", List{"n1", "n2"}}}}}),
        nemesis_event(status_observation, {{"node", "n2"}, {"life", 1}, {"term", 0}})},
       {}},
      {"two ended by themselves",
       {nemesis_event("exit", {{"node", "n1"}, {"expected", false}}),
        nemesis_event("exit", {{"node", "n2"}, {"expected", false}})},
       {}},
      {"all were restarted",
       {nemesis_event("exit", {{"node", "n1"}, {"expected", true}}),
        nemesis_event("exit", {{"node", "n2"}, {"expected", true}}),
        nemesis_event("exit", {{"node", "n3"}, {"expected", true}})},
       2},
  });
}

TEST(ClusterHealth, KnowsWhoVotes) {
  const Map n1_is_down{{"affects", Map{{"nodes", List{"n1"}}}}};
  const auto voters = [](Value who) { return Map{{"affects", Map()}, {"voters", std::move(who)}}; };
  expect({
      {"two are left, and one of them is down",
       {fault("change", 1, "injected", voters(List{"n1", "n2"})), fault("kill", 2, "injected", n1_is_down)},
       {}},
      {"a spare joined",
       {fault("change", 1, "injected", voters(List{"n1", "n2", "n3", "n4"})), fault("kill", 2, "injected", n1_is_down)},
       1},
      {"nobody knows", {fault("change", 1, "injected", voters(Nil()))}, {}},
      {"nobody knew for a while",
       {fault("change", 1, "injected", voters(Nil())), fault("change", 1, "healed", voters(List{"n1", "n2", "n3"}))},
       2},
  });
}

TEST(ClusterHealth, IsReadFromHistoriesThatDoNotSayWhomTheyAffect) {
  const Map two{{"nodes", List{"n1", "n2"}}};
  const Map cut{{"grudge", Map{{"n1", List{"n2", "n3"}}, {"n2", List{"n3"}}}}};
  expect({
      {"a kill", {fault("kill", 1, "injected", two)}, {}},
      {"a kill that was healed", {fault("kill", 1, "injected", two), fault("kill", 1, "healed", two)}, 2},
      {"a kill that met nobody", {fault("kill", 1, "injected", {})}, 0},
      {"a partition", {fault("partition", 1, "injected", cut)}, {}},
      {"packets between nodes", {fault("packets", 1, "injected", {{"links", Map{{"n1", List{"n2"}}}}})}, 0},
      {"packets of clients", {fault("packets", 1, "injected", {{"links", Map{{"n1", List{"clients"}}}}})}, {}},
      {"packets that were skipped", {fault("packets", 1, "injected", {})}, 0},
      {"a fault that nobody knows", {fault("quake", 1, "injected", {})}, {}},
      {"and that was healed", {fault("quake", 1, "injected", {}), fault("quake", 1, "healed", {})}, 2},
      {"damaged files, healed",
       {fault("corrupt-file", 1, "injected", two), fault("corrupt-file", 1, "healed", two)},
       {}},
      {"a change of the membership", {fault("membership", 1, "injected", {{"nodes", List{"n1"}}})}, {}},
      {"which is not known to be over",
       {fault("membership", 1, "injected", {{"nodes", List{"n1"}}}),
        fault("membership", 1, "healed", {{"nodes", List{"n1"}}})},
       {}},
      {"a change of leaders", {fault("transfer", 1, "injected", two)}, 0},
  });
}

}  // namespace
}  // namespace ordeal::checker
