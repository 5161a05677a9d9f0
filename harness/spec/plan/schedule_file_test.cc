#include "harness/spec/plan/schedule_file.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "harness/spec/plan/plan.h"
#include "harness/spec/testing/refusal.h"
#include "nemesis/plan/schedule_text.h"

namespace ordeal::harness {
namespace {

TEST(ScheduleFile, ReadsBackWhatWasWritten) {
  const std::string file = std::string(TESTDATA) + "/plan_full.good.yaml";
  const Plan plan = load_plan(file, {"duration=1h"});
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    const nemesis::Schedule schedule = nemesis::draw_schedule(plan.nemesis, plan.duration, seed);
    ASSERT_GT(schedule.size(), 100U);
    EXPECT_EQ(schedule_from_json_lines(nemesis::to_json_lines(schedule), "schedule.jsonl"), schedule);
  }
  EXPECT_EQ(schedule_from_json_lines("", "schedule.jsonl"), nemesis::Schedule());
}

std::string clock(std::string_view kind, std::string_view face, std::int64_t by, std::int64_t rate,
                  std::int64_t period) {
  return fmt::format(
      R"({{"id":1,"at":5,"lasting":2,"f":"clock","target":"leader","kind":"{}","clock":"{}","by":{},"rate-ppm":{},"period":{},"draw":9}})",
      kind, face, by, rate, period);
}

TEST(ScheduleFile, RefusesWhatWasNotWrittenSo) {
  const std::string good = R"({"id":1,"at":5,"lasting":2,"f":"kill","target":"leader","draw":9})";
  const std::vector<std::pair<std::string, std::string>> cases{
      {R"({"id":1,"at":5,"las)", "s.jsonl:1: invalid JSON: incomplete JSON; expected one object per line"},
      {"\n", "s.jsonl:1: invalid JSON: incomplete JSON; expected one object per line"},
      {"[]", "s.jsonl:1: invalid entry: expected an object, such as {\"id\":1,\"f\":\"kill\",...}"},
      {R"({"id":1,"at":5,"lasting":2,"f":"kill","target":"leader"})",
       "s.jsonl:1: draw: missing required key; use a schedule.jsonl written by `ordeal run`"},
      {R"({"id":1,"at":5,"lasting":2,"f":"kill","kind":"halves","draw":9})",
       "s.jsonl:1: kind: unknown key; choose from id, at, lasting, f, target, program, restart, draw, strikes"},
      {R"({"id":1,"at":-5,"lasting":2,"f":"kill","target":"leader","draw":9})",
       "s.jsonl:1: at: -5 is out of range; use a value from 0 to 1152921504606846976"},
      {R"({"id":1,"at":5.5,"lasting":2,"f":"kill","target":"leader","draw":9})",
       "s.jsonl:1: at: expected an integer, got \"5.5E0\"; use a value from 0 to 1152921504606846976"},
      {R"({"id":1,"at":"5","lasting":2,"f":"kill","target":"leader","draw":9})",
       "s.jsonl:1: at: expected a number of nanoseconds, got a string"},
      {R"({"id":1,"at":5,"lasting":2,"f":"melt","target":"leader","draw":9})",
       "s.jsonl:1: f: unknown fault \"melt\"; choose from kill, stop, pause, partition, transfer, membership, "
       "power-failure, io-error, slow-disk, disk-full, packets, clock, corrupt-file, crash-loop, starve, upgrade, "
       "dns-failure, action"},
      {R"({"id":1,"at":5,"lasting":2,"f":"kill","target":"boss","draw":9})",
       "s.jsonl:1: target: unknown target \"boss\"; choose from one, minority, majority, minority-third, leader, "
       "followers, all, event"},
      {R"({"id":1,"at":5,"lasting":2,"f":"kill","target":[1],"draw":9})",
       "s.jsonl:1: target[0]: unknown node \"1\"; the nodes are n1 to n250"},
      {R"({"id":1,"at":5,"lasting":2,"f":"kill","target":"leader","program":"a b","draw":9})",
       "s.jsonl:1: program: invalid program name \"a b\"; use letters and digits"},
      {R"({"id":1,"at":5,"lasting":2,"f":"partition","kind":"thirds","draw":9})",
       "s.jsonl:1: kind: unknown kind of partition \"thirds\"; choose from isolate-one, isolate-leader, halves, "
       "minority-third, majorities-ring, bridge, one-way, random-graph, partial, leader-bridge, leader-edge, graph"},
      {R"({"id":1,"at":5,"lasting":2,"f":"partition","kind":"halves","graph":3,"draw":9})",
       "s.jsonl:1: graph: applies only to partitions of the kind graph; remove this field"},
      {R"({"id":1,"at":5,"lasting":2,"f":"partition","kind":"graph","graph":0,"draw":9})",
       "s.jsonl:1: graph: 0 is out of range; use a value from 1 to 4398046511103"},
      {R"({"id":1,"at":5,"lasting":2,"f":"transfer","target":"leader","draw":9})",
       "s.jsonl:1: target: unknown key; choose from id, at, lasting, f, draw, strikes"},
      {R"({"id":1,"at":5,"lasting":2,"f":"transfer","draw":9,"when":[{"event":"dusk","count":1,"at":"any","text":""}],"hold":0,"within":5})",
       "s.jsonl:1: when[0].event: unknown event \"dusk\"; choose from elected, acknowledged, line, behind, fsync, "
       "synced, append, sent, received, received-bytes, that, file-operation, message, thread"},
      {R"({"id":1,"at":5,"lasting":2,"f":"transfer","draw":9,"when":[],"hold":0,"within":5})",
       "s.jsonl:1: when: the list must not be empty; use a list such as [{\"event\":\"elected\",...}]"},
      {R"({"id":1,"at":5,"lasting":2,"f":"transfer","draw":9,"when":[{"event":"line","count":1,"at":"any","text":"x","on":1}],"hold":0,"within":5})",
       "s.jsonl:1: when[0].on: unknown key; choose from event, count, at, text"},
      {R"({"id":1,"at":5,"lasting":2,"f":"membership","kind":"swap","least-voters":3,"draw":9})",
       "s.jsonl:1: kind: unknown kind of membership change \"swap\"; choose from add, remove-follower, remove-leader, "
       "remove-two, replace, promote"},
      {R"({"id":1,"at":5,"lasting":2,"f":"membership","kind":"add","least-voters":0,"draw":9})",
       "s.jsonl:1: least-voters: 0 is out of range; use a value from 1 to 250"},
      {R"({"id":1,"at":5,"lasting":2,"f":"power-failure","target":"all","torn":"maybe","draw":9})",
       "s.jsonl:1: torn: expected a boolean, got \"maybe\"; choose from true, false"},
      {R"({"id":1,"at":5,"lasting":2,"f":"io-error","target":"all","call":"fsync","draw":9})",
       "s.jsonl:1: error: missing required key; use a schedule.jsonl written by `ordeal run`"},
      {R"({"id":1,"at":5,"lasting":2,"f":"crash-loop","target":"all","times":0,"alive":[1,2],"down":[1,2],"draw":9})",
       "s.jsonl:1: times: 0 is out of range; use a value from 1 to 100"},
      {R"({"id":1,"at":5,"lasting":2,"f":"crash-loop","target":"all","times":2,"alive":[1,2,3],"down":[1,2],"draw":9})",
       "s.jsonl:1: alive: invalid range; expected [min,max] in nanoseconds, with 0 < min <= max"},
      {R"({"id":1,"at":5,"lasting":2,"f":"crash-loop","target":"all","times":2,"alive":[1,2],"down":[2,1],"draw":9})",
       "s.jsonl:1: down: invalid range; expected [min,max] in nanoseconds, with 0 < min <= max"},
      {R"({"id":1,"at":5,"lasting":2,"f":"starve","target":"all","share":0,"period":9,"draw":9})",
       "s.jsonl:1: share: 0 is out of range; use a value from 1 to 90"},
      {R"({"id":1,"at":5,"lasting":2,"f":"starve","target":"all","share":5,"period":0,"draw":9})",
       "s.jsonl:1: period: must be at least 1ns"},
      {clock("wobble", "wall", 5, 1'000'000, 0),
       "s.jsonl:1: kind: unknown kind of clock change \"wobble\"; choose from jump, drift, strobe, freeze"},
      {clock("jump", "sundial", 5, 1'000'000, 0),
       "s.jsonl:1: clock: unknown clock \"sundial\"; choose from wall, monotonic, both"},
      {clock("jump", "monotonic", -5, 1'000'000, 0),
       "s.jsonl:1: clock: the monotonic clock cannot go backward; use the wall clock for strobes and backward jumps"},
      {clock("strobe", "both", 5, 1'000'000, 1),
       "s.jsonl:1: clock: the monotonic clock cannot go backward; use the wall clock for strobes and backward jumps"},
      {clock("drift", "wall", 0, -1, 0), "s.jsonl:1: rate-ppm: -1 is out of range; use a value from 0 to 100000000"},
      {clock("strobe", "wall", 5, 1'000'000, 0),
       "s.jsonl:1: period: must be greater than 0 for a strobe; specify the time between two flips"},
      {clock("jump", "wall", std::int64_t{1} << 61, 1'000'000, 0),
       "s.jsonl:1: by: 2305843009213693952 is out of range; use a value from -1152921504606846976 to "
       "1152921504606846976"},
      {good + "\n" + good, "s.jsonl:2: id: unexpected ID 1; faults must be numbered 1, 2, 3, ..."},
      {good + "\n" + R"({"id":2,"at":4,"lasting":2,"f":"kill","target":"leader","draw":9})",
       "s.jsonl:2: at: earlier than the previous fault; sort the faults by time"},
  };
  for (const auto& one : cases) {
    EXPECT_EQ(refusal_by([&] { schedule_from_json_lines(one.first, "s.jsonl"); }), one.second) << one.first;
  }
}

}  // namespace
}  // namespace ordeal::harness
