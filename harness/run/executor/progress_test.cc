#include "harness/run/executor/progress.h"

#include <gmock/gmock.h>

#include "harness/cluster/clients/key_mapping.h"
#include "harness/spec/script/reserved_keys.h"
#include "harness/spec/script/scenario.h"
#include "harness/transport/base64.h"

namespace ordeal::harness {
namespace {

using std::chrono::milliseconds;
using ::testing::HasSubstr;

Target with_status_only_for_raftd(Target target) {
  if (target.name != "raftd") target.status_path.clear();
  return target;
}

// Runs up to the last step, which is a wait, at time 0. Every index of both nodes is 7 then.
class ProgressRig {
 public:
  ProgressRig(const std::string& target, const std::string& wait, const std::string& settings = "")
      : target_(with_status_only_for_raftd(load_target(target, ORDEAL_CONFIGS))),
        script_(script::parse_scenario(settings +
                                           "name: x\ndescription: x\nsteps:\n- note: {base: n1.last_log_index}\n"
                                           "- send: {as: W, at: n1, write: 1}\n- receive: {to: W}\n- await: " +
                                           wait,
                                       "x.yaml", target)
                    .script),
        watch_(script_, target_,
               {[this](const nemesis::Nodes&) { return views; }, [this] { return traffic; }, [this] { return now_; }}) {
    for (const char* node : {"n1", "n2"}) set_indexes(node, 7);
    start();
  }

  void start() {
    for (const script::Step& step : script_.steps) watch_.before(step, bindings_);
  }

  static script::Duration time(int ms) { return std::chrono::hours(1) + milliseconds(ms); }

  void set_indexes(const std::string& node, std::int64_t index) {  // negative: the node is down
    views[node] = {.status = {{"last_log_index", index}, {"commit_index", index}, {"applied_index", index}}};
    if (index < 0) views[node] = {.silent = "connection refused"};
  }

  Observation poll(int ms) {
    now_ = time(ms);
    const script::Step& step = script_.steps.back();
    if (const auto* progress = script::awaited<script::Progress>(step)) return watch_.check(*progress, bindings_);
    return watch_.infer(script::awaited<script::Conditions>(step)->all.front(), bindings_).value();
  }

  std::map<std::string, NodeView> views;
  Traffic traffic;

 private:
  script::Duration now_ = time(0);
  Bindings bindings_{{{"n1", "n1"}, {"n2", "n2"}}, {}, {}};
  Target target_;
  script::Script script_;
  ProgressWatch watch_;
};

TEST(Progress, IsReachedWhenTheIndexesShowIt) {
  const std::string logged = "{logged: W, on: n2}", caught_up = "{caught-up: n2, with: n1}";
  struct Poll {
    int ms, n1, n2;
  };
  const struct {
    std::string what, wait;
    std::vector<Poll> polls;  // only the last one succeeds
    std::string settings{};
  } table[] = {
      {"one entry", logged, {{60, 7, 7}, {70, 8, 7}, {900, 8, 7}, {910, 8, 8}}},
      {"three entries for a write", logged, {{60, 10, 8}, {70, 10, 10}}},
      {"the leader's own entry comes first", logged, {{5, 8, 8}, {60, 9, 8}, {70, 9, 9}}},
      {"the log keeps growing", logged, {{60, 20, 15}, {70, 30, 25}}},
      {"the leader holds back later entries", logged, {{60, 9, 8}, {400, 10, 8}}},
      {"the leader is down by now", logged, {{60, -1, 7}, {70, -1, 8}}},
      {"an idle cluster", caught_up, {{0, -1, 7}, {5, 9, -1}, {10, 9, 8}, {20, 10, 9}, {30, 10, 10}}},
      {"a loaded cluster", caught_up, {{10, 9, 8}, {20, 10, 9}}, "load: {}\n"},
  };
  for (const auto& row : table) {
    ProgressRig rig("raftd", row.wait, row.settings);
    for (const Poll& poll : row.polls) {
      rig.set_indexes("n1", poll.n1);
      rig.set_indexes("n2", poll.n2);
      EXPECT_EQ(rig.poll(poll.ms).holds, &poll == &row.polls.back()) << row.what << " at " << poll.ms;
    }
  }
}

TEST(Progress, AnAwaitedNodeStandsInForAReceiverWhoseResponsesAreDropped) {
  ProgressRig rig("raftd", "{applied: W, on: n2}");
  rig.set_indexes("n1", -1);
  rig.start();
  EXPECT_EQ(rig.poll(60).holds, false);
  rig.set_indexes("n2", 8);
  EXPECT_EQ(rig.poll(70).holds, true);
}

TEST(Progress, ANodeHasCaughtUpIfItsAppliedIndexSkipsTheSameEntriesAsItsSource) {
  for (const int applied : {6, 5}) {
    ProgressRig rig("raftd", "{caught-up: n2, with: n1}");
    rig.views["n1"].status["applied_index"] = 6;
    rig.views["n2"].status["applied_index"] = applied;
    EXPECT_EQ(rig.poll(10).holds, false);
    rig.poll(500);
    EXPECT_EQ(rig.poll(1000).holds, applied == 6);
  }
}

TEST(Progress, EachKindWaitsForItsOwnIndex) {
  for (const auto& [kind, field] : {std::pair<std::string, std::string>("logged", "last_log_index"),
                                    {"committed", "commit_index"},
                                    {"applied", "applied_index"}}) {
    ProgressRig rig("raftd", "{" + kind + ": W, on: n2}");
    rig.set_indexes("n1", 8);
    EXPECT_EQ(rig.poll(60).seen, "n2." + field + " = 7, expected 8");
  }
}

TEST(Progress, APacketWithAnEntryIsRecognizedByTheMarkedKey) {
  EXPECT_TRUE(has_marked_key("\x08\x01" + std::string(key_marker) + "x\x12"));
  EXPECT_TRUE(has_marked_key(R"({"key":"c2NlbmFyaW8teA=="})"));
  const std::string mapped = mapped_key(std::string(key_marker) + "x", KeyFormat::alphanumeric);
  EXPECT_TRUE(has_marked_key(mapped));
  EXPECT_TRUE(has_marked_key(to_base64(mapped)));
  EXPECT_FALSE(has_marked_key("heartbeat"));
}

TEST(Progress, IsReachedWithoutStatusWhenPacketsShowIt) {
  const script::Names received{"{logged: W, on: n2}", "n2.last_log_index > base"},
      in_sync{"{caught-up: n2, with: n2}", "{applied: W, on: n2}", "n2.keys == 2"},
      quiet{"n2.commit_index > n1.commit_index"}, applied{"{applied: W, on: n2}"};
  struct Packets {
    std::string from, to;
    int data;
    std::optional<int> entry{};
  };
  const struct {
    std::string what;
    script::Names waits;
    std::vector<Packets> packets;
    int now;
    bool is_reached;
  } table[] = {
      {"nothing was sent", received, {}, 900, false},
      {"the entry came before", received, {{"n1", "n2", -5, -5}}, 900, false},
      {"only a heartbeat came", received, {{"n1", "n2", 5, -5}, {"n2", "n1", 6}}, 900, false},
      {"it came and was acknowledged", received, {{"n1", "n2", 5, 5}, {"n2", "n1", 6}}, 7, true},
      {"it came just now", received, {{"n1", "n2", 5, 5}, {"n2", "n1", 4}}, 7, false},
      {"an isolated leader has it from a client", received, {{"clients", "n2", 5, 5}}, 300, true},
      {"entries still come", in_sync, {{"n1", "n2", 800, 800}, {"n2", "n1", 801}}, 900, false},
      {"all is quiet", in_sync, {{"n1", "n2", 800, 100}, {"n2", "n1", 801}}, 900, true},
      {"the traffic is encrypted", in_sync, {{"n1", "n2", 800}, {"n2", "n1", 801}}, 900, true},
      {"all is quiet, but the entry never came", applied, {{"n1", "n2", 800, -5}, {"n2", "n1", 801}}, 900, false},
      {"nobody sends to it", in_sync, {{"n1", "n2", -5, -5}}, 900, false},
      {"only clients send to it", in_sync, {{"clients", "n2", 800}, {"n2", "clients", 801}}, 900, false},
      {"no more comes to an isolated node", quiet, {{"clients", "n2", 5, 5}}, 900, true},
      {"it is too early", quiet, {}, 100, false},
  };
  for (const auto& row : table) {
    for (const std::string& wait : row.waits) {
      ProgressRig rig("etcd", wait);
      for (const Packets& link : row.packets) {
        rig.traffic[{link.from, link.to}] = {rig.time(link.data),
                                             link.entry ? rig.time(*link.entry) : script::Duration()};
      }
      const Observation observed = rig.poll(row.now);
      EXPECT_EQ(observed.holds, row.is_reached) << row.what << ": " << wait;
      EXPECT_THAT(observed.seen, HasSubstr(row.is_reached ? "from network traffic" : row.waits == quiet ? "n1" : "n2"));
    }
  }
}

}  // namespace
}  // namespace ordeal::harness
