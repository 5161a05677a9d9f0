#include <fmt/format.h>
#include <gtest/gtest.h>

#include <random>

#include "harness/spec/plan/plan.h"
#include "harness/spec/plan/schedule_file.h"
#include "harness/spec/schema/config_error.h"
#include "nemesis/plan/schedule_text.h"

namespace ordeal::harness {
namespace {

using nemesis::NodeChoice;
using nemesis::PartitionKind;
using std::chrono::milliseconds;
using std::chrono::seconds;

// Draws random plans that are valid but cover the whole range of what a plan may say.
class RandomPlan {
 public:
  explicit RandomPlan(std::uint64_t seed) : engine_(seed) {}

  Plan draw() {
    Plan plan;
    plan.name = word("abcXYZ019-_.", "n");
    plan.target = word("ab/. :#'\"\\{}[]$\t\xc3\xa9", "t");
    plan.nodes = number(1, engine_() % 20 == 0 ? 250 : 9);
    plan.duration = duration() + seconds(60);
    if (coin()) plan.seed = engine_();
    plan.clients = number(1, 10'000);
    plan.rate = coin() ? 0 : static_cast<double>(engine_() >> 11) / 1e6;
    plan.timeout = range();
    if (coin()) plan.behaviors = ClientBehaviors{coin(), coin(), coin()};
    if (coin()) plan.pin = node(plan.nodes);
    plan.workload = workload();
    plan.nemesis = nemesis(plan.nodes);
    plan.checks = coin() ? std::vector<std::string>{"log-alarms"} : std::vector<std::string>{"liveness", "status"};
    plan.availability_within = duration();
    plan.recovery_within = duration();
    plan.check_time_limit = duration();
    plan.check_memory_limit = 1 + (engine_() >> (2 + engine_() % 60));
    return plan;
  }

 private:
  workloads::WorkloadSpec workload() {
    const std::string read = coin() ? "local" : "lease";
    switch (number(0, 2)) {
      case 0:
        return workloads::SetSpec{number(1, 99), read, number(1, 9), number(0, 9)};
      case 1:
        return workloads::CounterSpec{number(1, 99), number(0, 100), number(1, 999), number(1, 99),
                                      read,          number(1, 9),   number(0, 9),   number(0, 100)};
      default:
        return workloads::RegisterSpec{number(1, 99), number(0, 100), number(1, 999), read,
                                       number(0, 9),  number(0, 9),   number(1, 9),   0};
    }
  }

  bool coin() { return engine_() % 2 == 0; }
  int number(int least, int most) {
    return least + static_cast<int>(engine_() % static_cast<unsigned>(most - least + 1));
  }
  // At most a minute, in any unit.
  std::chrono::nanoseconds duration() {
    constexpr std::int64_t units[]{1, 1'000, 1'000'000, 1'000'000'000};
    return std::chrono::nanoseconds(number(1, 60) * units[engine_() % 4]);
  }
  nemesis::DurationRange range() {
    const auto least = duration();
    return {least, coin() ? least : least + duration()};
  }
  std::string word(std::string_view letters, std::string text) {
    for (int left = number(0, 12); left > 0; --left) {
      const char c = letters[engine_() % letters.size()];
      text += static_cast<unsigned char>(c) < 0x80 ? std::string(1, c) : "\xc3\xa9";
    }
    return text;
  }
  std::string node(int nodes) { return fmt::format("n{}", number(1, nodes)); }

  std::vector<nemesis::Selector> selectors(int nodes) {
    std::vector<nemesis::Selector> drawn{{NodeChoice::all}};
    for (int left = number(0, 4); left > 0; --left) {
      if (coin()) {
        drawn.push_back({NodeChoice::named, {node(nodes), node(nodes)}});
      } else {
        drawn.push_back(nemesis::every_selector()[engine_() % nemesis::every_selector().size()]);
      }
    }
    return drawn;
  }

  nemesis::ClockSpec clock(int nodes) {
    nemesis::ClockSpec spec{
        .clocks = {nemesis::AffectedClock::wall}, .targets = selectors(nodes), .by = range(), .period = range()};
    spec.rate.least.ppm = number(10'000, 1'000'000);
    spec.rate.most.ppm = number(1'000'000, 100'000'000);
    return spec;
  }

  nemesis::NemesisSpec nemesis(int nodes) {
    nemesis::NemesisSpec spec;
    spec.lasting = range();
    if (coin()) {
      spec.episodes = nemesis::Episodes{{number(1, 3), number(3, 9)}, range(), {seconds(1), seconds(number(1, 9))}};
    } else {
      spec.interval = seconds(number(1, 100));
      spec.at_once = number(1, nodes);
    }
    for (int left = number(0, 5); left > 0; --left) {
      nemesis::FaultSpec fault;
      switch (engine_() % 14) {
        case 0:
          fault.what =
              coin() ? nemesis::KillSpec{selectors(nodes)}
                     : nemesis::KillSpec{selectors(nodes),
                                         {},
                                         {7, {milliseconds(1), milliseconds(2)}, {milliseconds(3), milliseconds(90)}}};
          break;
        case 1:
          fault.what = nemesis::StopSpec{selectors(nodes)};
          break;
        case 2:
          fault.what = nemesis::PauseSpec{selectors(nodes)};
          break;
        case 3:
          fault.what = nemesis::TransferSpec{};
          fault.lasting = range();
          break;
        case 4:
          fault.what = nemesis::MembershipSpec{{nemesis::MembershipKind::promote}, number(1, nodes)};
          break;
        case 5:
          fault.what = nemesis::PowerFailureSpec{selectors(nodes), nemesis::values_of<nemesis::Torn>()[engine_() % 3]};
          break;
        case 6:
          fault.what = nemesis::IoErrorSpec{selectors(nodes), {nemesis::DiskCall::rename}, {nemesis::DiskError::eio}};
          break;
        case 7:
          fault.what =
              nemesis::SlowDiskSpec{selectors(nodes), {milliseconds(number(1, 400)), milliseconds(number(400, 900))}};
          break;
        case 10:
          fault.what = nemesis::CorruptFileSpec{selectors(nodes), {nemesis::CorruptKind::truncate}, coin()};
          break;
        case 11:
          fault.what = nemesis::CrashLoopSpec{selectors(nodes), {number(1, 4), number(4, 100)}};
          break;
        case 12:
          fault.what = nemesis::StarveSpec{selectors(nodes), number(1, 90), {milliseconds(10), milliseconds(90)}};
          break;
        case 8:
          fault.what = nemesis::DiskFullSpec{selectors(nodes)};
          break;
        case 9:
          fault.what = clock(nodes);
          break;
        default:
          fault.what = nemesis::PartitionSpec{{PartitionKind::halves, PartitionKind::one_way}};
          break;
      }
      if (coin()) fault.lasting = range();
      spec.faults.push_back(fault);
    }
    // With one node, a partition has nobody to hit.
    if (!spec.faults.empty()) spec.faults.push_back({nemesis::KillSpec{}});
    return spec;
  }

  std::mt19937_64 engine_;
};

TEST(Plan, WrittenAsYamlReadsBackAsTheSamePlan) {
  for (std::uint64_t seed = 0; seed < 1000; ++seed) {
    const Plan plan = RandomPlan(seed).draw();
    const std::string yaml = to_yaml(plan);
    SCOPED_TRACE(fmt::format("seed {}:\n{}", seed, yaml));
    ASSERT_EQ(parse_plan(yaml, "plan.yaml", {}), plan);
  }
}

TEST(ConditionEvent, IsValidatedAndSurvivesThePlanAndTheSchedule) {
  const auto plan_with = [](const std::string& condition) {
    return parse_plan("name: x\nnemesis: {faults: [kill: {when: {that: " + condition + "}}]}", "x.yaml", {});
  };
  for (const char* condition : {"Leader.term > n5.term + now", "n1.role == \"candidate\""}) {
    const Plan plan = plan_with(condition);
    EXPECT_EQ(plan.nemesis.faults.at(0).when->events.at(0).text, condition);
    EXPECT_EQ(parse_plan(to_yaml(plan), "x.yaml", {}), plan);
    const nemesis::Schedule schedule = nemesis::draw_schedule(plan.nemesis, plan.duration, 1);
    EXPECT_EQ(schedule_from_json_lines(nemesis::to_json_lines(schedule), "s.jsonl"), schedule);
  }
  for (const char* condition : {"L.term > 1", "n6.term > 1", "n1.term > base", "n1.term", "now > 1, at: n1"}) {
    EXPECT_THROW(plan_with(condition), ConfigError) << condition;
  }
}

}  // namespace
}  // namespace ordeal::harness
