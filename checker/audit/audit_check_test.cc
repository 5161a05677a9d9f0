#include "checker/audit/audit_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <vector>

#include "checker/pipeline/eras.h"

namespace ordeal::checker {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

// Each event takes a millisecond.
struct AuditedRun {
  Event add(Event event) {
    event.index = history.size();
    event.time = now += 1ms;
    return history.emplace_back(std::move(event));
  }
  void operation(const std::string& f, const std::string& key, const Value& value, EventType type = EventType::ok) {
    add({.process = process, .type = EventType::invoke, .f = f, .key = key, .value = f == "read" ? Value() : value});
    add({.process = process++, .type = type, .f = f, .key = key, .value = value});
  }
  void write(const std::string& key, const Value& value, EventType type = EventType::ok) {
    operation("write", key, value, type);
  }
  void audit(std::vector<Replica> replicas, Audit how = {.is_local = true}) {
    how.began = now += 1ms;
    how.replicas = std::move(replicas);
    add(to_event(how));
  }
  // Reads the same state before and after a bound of 10 s, in which the key `marker` is written.
  void wait_for(std::vector<Replica> replicas, Audit how = {.is_local = true}, bool applies_marker = true) {
    how.quiet_since = now;
    how.bound = 10s;
    audit(replicas, how);
    write("marker", 99);
    now += 10s;
    for (Replica& replica : replicas)
      replica.keys.insert(replica.keys.begin(), {"marker", applies_marker ? Value(99) : Value()});
    audit(replicas, how);
  }
  void act(OperatorAction action, const std::function<void()>& meanwhile = [] {}) {
    add(to_event(action));
    meanwhile();
    action.has_ended = action.has_succeeded = true;
    add(to_event(action));
  }
  void rebuilt(std::vector<KeyState> keys) { audit({{"n1", std::move(keys)}}, {.purpose = Audit::Purpose::rebuilt}); }

  AuditCheck checked() const {
    AuditCheck check(options);
    for (const Event& event : history) check.observe(event);
    return check;
  }
  std::vector<std::string> anomalies() const {
    std::vector<std::string> names;
    for (const NamedViolation& one : checked().anomalies()) names.push_back(one.anomaly);
    return names;
  }

  AuditOptions options;
  History history;
  std::chrono::nanoseconds now{0};
  Process process = 0;
};

struct AuditCase {
  const char* about;
  std::function<void(AuditedRun&)> then;
  std::vector<std::string> anomalies;
};

// Before each case, x is 2 after 1, and y was deleted after 3.
void expect_anomalies(const std::vector<AuditCase>& cases) {
  for (const AuditCase& one : cases) {
    AuditedRun run;
    run.write("x", 1), run.write("x", 2), run.write("y", 3), run.write("y", {});
    one.then(run);
    EXPECT_EQ(run.anomalies(), one.anomalies) << one.about;
    EXPECT_EQ(run.checked().finding(run.history).verdict, one.anomalies.empty() ? Verdict::valid : Verdict::invalid)
        << one.about;
  }
}

TEST(AuditCheck, BlamesAReplicaOnlyForWhatNeitherLagNorAWriteInFlightExplains) {
  using Run = AuditedRun;
  expect_anomalies({
      {"the right values", [](Run& run) { run.wait_for({{"n2", {{"x", 2}, {"y", {}}}}}); }, {}},
      {"a lost key", [](Run& run) { run.wait_for({{"n2", {{"x", {}}}}}); }, {"missing write"}},
      {"an old value", [](Run& run) { run.wait_for({{"n2", {{"x", 1}}}}); }, {"missing write"}},
      {"a deleted key", [](Run& run) { run.wait_for({{"n2", {{"y", 3}}}}); }, {"deleted key returns"}},
      {"a number that nobody wrote", [](Run& run) { run.audit({{"n2", {{"x", 7}}}}); }, {"unknown value"}},
      {"a text that passes", [](Run& run) { run.audit({{"n2", {{"x", "starting"}}}}); }, {}},
      {"a text that stays", [](Run& run) { run.wait_for({{"n2", {{"x", "starting"}}}}); }, {"unknown value"}},
      {"lag", [](Run& run) { run.wait_for({{"n2", {{"x", 1}}}}, {.is_local = true}, false); }, {}},
      {"a gap that nobody waited for", [](Run& run) { run.audit({{"n2", {{"y", 3}, {"x", 1}}}}); }, {}},
      {"an indeterminate write",
       [](Run& run) { run.write("x", 4, EventType::info), run.write("x", 5), run.wait_for({{"n2", {{"x", 4}}}}); },
       {}},
      {"a failed write that is rolled back",
       [](Run& run) { run.write("x", 4, EventType::fail), run.audit({{"n2", {{"x", 4}}}}); },
       {}},
      {"a failed write that stays",
       [](Run& run) { run.write("x", 4, EventType::fail), run.wait_for({{"n2", {{"x", 4}}}}); },
       {"unknown value"}},
      {"a key that is also incremented",
       [](Run& run) { run.operation("increment", "x", 1), run.wait_for({{"n2", {{"x", 3}}}}); },
       {}},
      {"a stale read of a step",
       [](Run& run) { run.audit({{"n2", {{"x", 1}}}}, {.purpose = Audit::Purpose::comparison}); },
       {"stale read"}},
      {"a loss that a step finds",
       [](Run& run) { run.wait_for({{"n2", {{"x", 1}}}}, {.purpose = Audit::Purpose::comparison}); },
       {"missing write"}},
  });
}

TEST(AuditCheck, ComparesReplicasWhereItCannotFollowTheWrites) {
  using Run = AuditedRun;
  const auto lists = [](const char* one, const char* other) {
    return std::vector<Replica>{{.node = "n1", .members = one}, {.node = "n2", .members = other}};
  };
  expect_anomalies({
      {"equal values", [](Run& run) { run.wait_for({{"n1", {{"q", 1}}}, {"n2", {{"q", 1}}}}); }, {}},
      {"different values",
       [](Run& run) { run.wait_for({{"n1", {{"q", 1}}}, {"n2", {{"q", 2}}}}); },
       {"replicas differ"}},
      {"lag", [](Run& run) { run.wait_for({{"n1", {{"q", 1}}}, {"n2", {{"q", 2}}}}, {.is_local = true}, false); }, {}},
      {"different values, while the lead in the log changes",
       [](Run& run) {
         const Audit how{.is_local = true, .quiet_since = run.now, .bound = 10s};
         run.audit({{"n1", {{"x", 2}, {"q", 1}}}, {"n2", {{"x", 1}, {"q", 2}}}}, how);
         run.write("a", 4), run.write("b", 5), run.now += 10s;
         run.audit({{"n1", {{"a", 4}, {"q", 1}}}, {"n2", {{"b", 5}, {"q", 2}}}}, how);
       },
       {"replicas differ"}},
      {"an older write wins everywhere",
       [](Run& run) { run.options.is_linearizable = false, run.wait_for({{"n1", {{"x", 1}}}, {"n2", {{"x", 1}}}}); },
       {}},
      {"an older write wins at one node",
       [](Run& run) { run.options.is_linearizable = false, run.wait_for({{"n1", {{"x", 2}}}, {"n2", {{"x", 1}}}}); },
       {"replicas differ"}},
      {"an indeterminate write that all have applied",
       [](Run& run) { run.write("x", 4, EventType::info), run.wait_for({{"n1", {{"x", 4}}}, {"n2", {{"x", 4}}}}); },
       {}},
      {"an indeterminate write that only one has applied",
       [](Run& run) { run.write("x", 4, EventType::info), run.wait_for({{"n1", {{"x", 4}}}, {"n2", {{"x", 2}}}}); },
       {"replicas differ"}},
      {"a loss, for which the other replica is not to blame",
       [](Run& run) { run.wait_for({{"n1", {{"x", 1}}}, {"n2", {{"x", 2}}}}); },
       {"missing write"}},
      {"equal members", [&](Run& run) { run.wait_for(lists("n1, n2", "n1, n2")); }, {}},
      {"different members", [&](Run& run) { run.wait_for(lists("n1, n2", "n2")); }, {"wrong members"}},
      {"unexpected members",
       [&](Run& run) { run.wait_for(lists("n1, n2", "n1, n2"), {.expected_members = "n1, n2, n3"}); },
       {"wrong members"}},
  });
}

TEST(AuditCheck, RequiresRevisionsToStayAndToGrow) {
  using Run = AuditedRun;
  const auto after = [](const std::function<void(Run&)>& then) {
    return [then](Run& run) { run.audit({{"n1", {{"x", 2, 5, 6, 2}}, "", 50}}), then(run); };
  };
  const Audit step{.purpose = Audit::Purpose::comparison};
  expect_anomalies({
      {"nothing", after([&](Run& run) { run.audit({{"n2", {{"x", 2, 5, 6, 2}}, "", 50}}, step); }), {}},
      {"a key's version", after([](Run& run) { run.audit({{"n2", {{"x", 2, 5, 6, 3}}}}); }), {"revision changes"}},
      {"the store's revision",
       after([&](Run& run) { run.audit({{"n2", {{"x", 2, 5, 6, 2}}, "", 49}}, step); }),
       {"revision goes back"}},
      {"a lagging revision", after([](Run& run) { run.audit({{"n2", {{"x", 2, 5, 6, 2}}, "", 49}}); }), {}},
      {"a new write", after([](Run& run) { run.write("x", 4), run.audit({{"n2", {{"x", 4, 5, 51, 3}}}}); }), {}},
      {"a replica that lags between two concurrent writes",
       [](Run& run) {
         for (const EventType type : {EventType::invoke, EventType::ok}) {
           for (const int value : {4, 5})
             run.add({.process = value, .type = type, .f = "write", .key = "x", .value = value});
         }
         run.audit({{"n1", {{"x", 5, 5, 8, 4}}}, {"n2", {{"x", 4, 5, 7, 3}}}});
       },
       {}},
      {"the same value again",
       after([](Run& run) { run.write("x", 2), run.audit({{"n2", {{"x", 2, 5, 6, 2}}}}); }),
       {}},
      {"a new key with an old revision",
       after([](Run& run) { run.write("z", 4), run.audit({{"n2", {{"z", 4, 50, 50, 1}}}}); }),
       {"revision goes back"}},
  });
}

TEST(AuditCheck, RequiresOfANewClusterWhatItsSourceHeld) {
  using Run = AuditedRun;
  const auto restored = [](const std::vector<KeyState>& keys, bool is_atomic = true, bool has_changed = false) {
    return [=](Run& run) {
      run.options.backup_is_atomic = is_atomic;
      run.act({"backup", 1, {"n1"}}, [&] { run.write("x", 4), run.write("z", 5); });
      run.write("z", 6);
      run.act({.kind = "restore", .backup_has_changed = has_changed});
      run.rebuilt(keys);
      run.wait_for({{"n2", keys}});
    };
  };
  const auto recovered = [](const OperatorAction& action) {
    return [=](Run& run) {
      run.act(action,
              [&] { run.audit({{"n1", {{"y", 3}}}}, {.purpose = Audit::Purpose::survivor, .is_local = true}); });
      run.rebuilt({{"x", 1}, {"y", {}}});
    };
  };
  const std::vector<std::string> wrong{"restore changes state"};
  expect_anomalies({
      {"the state at its beginning", restored({{"x", 2}, {"y", {}}, {"z", {}}}), {}},
      {"the state at its end", restored({{"x", 4}, {"y", {}}, {"z", 5}}), {}},
      {"an earlier state", restored({{"x", 1}}), wrong},
      {"a value that nobody wrote", restored({{"x", 77}}), {"unknown value"}},
      {"a deleted key", restored({{"y", 3}}), wrong},
      {"a later state", restored({{"z", 6}}), wrong},
      {"a backup that was still being written", restored({{"z", 6}}, true, true), {}},
      {"two moments", restored({{"x", 2}, {"z", 5}}), wrong},
      {"two moments of a fuzzy backup", restored({{"x", 2}, {"z", 5}}, false), {}},
      {"an earlier state of a fuzzy backup", restored({{"x", 1}}, false), wrong},
      {"a survivor that crashed", recovered({.kind = "recover"}), {}},
      {"a survivor that had applied more",
       recovered({.kind = "recover", .stopped_gracefully = true}),
       {"recover changes state"}},
      {"the only voter", recovered({.kind = "recover", .was_sole_voter = true}), {"recover changes state"}},
  });
}

TEST(AuditCheck, ShowsTheMissedWriteAndBothReadsAsItsWitness) {
  AuditedRun run;
  run.add(to_event(
      Probe{{.time = run.now, .f = "write", .key = "audit-1", .value = 1, .node = "n1"}, {.type = EventType::ok}}));
  run.wait_for({{"n2", {{"audit-1", {}}}}}, {.is_local = true, .process = 7});
  const Finding finding = run.checked().finding(run.history);
  EXPECT_THAT(finding.summary, HasSubstr("n2 lacks key audit-1, although the write of 1 was acknowledged at 0.001 s"));
  std::vector<std::string> completions;
  for (const Event& event : finding.witness.value().operations) {
    if (event.type == EventType::ok) completions.push_back(event.f + " " + *event.key + " " + to_string(event.value));
  }
  EXPECT_THAT(completions, ElementsAre("write audit-1 1", "write marker 99", "read marker 99", "read audit-1 nil"));
  EXPECT_EQ(finding.witness->completion.process, 7);
}

TEST(AuditCheck, NamesTheNodesWhoseOwnStateItHasNotSeen) {
  AuditedRun run;
  run.write("x", 1);
  run.audit({{.node = "n1", .keys = {{"x", 1}}, .leads = true}, {"n2", {{"x", 1}}}}, {});
  EXPECT_THAT(run.checked().finding({}).not_checked, ElementsAre(HasSubstr("not audited: n2 (")));
}

TEST(AuditEvents, AreReadAsTheyWereWritten) {
  const Audit audit{Audit::Purpose::new_cluster,
                    true,
                    7,
                    1s,
                    2s,
                    3s,
                    "n1",
                    {{"n1", {{"x", 1, 2, 3, 4}, {"y", ""}}, "timeout", 9, "n1", true}}};
  EXPECT_EQ(audit_of(to_event(audit)), audit);
  const OperatorAction action{"recover", 3, {"n2"}, true, true, "a note", true, true, true};
  EXPECT_EQ(operator_action_of(to_event(action)), action);
}

TEST(Eras, BeginWithTheRealWritesOfTheRestoredValues) {
  const Check check(run_check("linearizable"));
  for (const auto& [before, after, verdict] :
       {std::tuple{2, 1, Verdict::valid}, {2, 2, Verdict::invalid}, {1, 1, Verdict::invalid}}) {
    AuditedRun run;
    run.write("x", 1), run.write("x", 2), run.operation("read", "x", before);
    run.rebuilt({{"x", 1}});
    run.operation("read", "x", after);
    const auto era = decisive_era(check, *held({.events = run.history, .format = ""}), {});
    const Finding& finding = era->result.finding;
    EXPECT_EQ(finding.verdict, verdict) << before << " " << after;
    EXPECT_EQ(finding.witness.value_or(Witness()).explanation.find("after a restore") != std::string::npos, after == 2);
    era->history->for_all([&](const Event& event) { EXPECT_EQ(event, run.history.at(event.index)); });
  }
}

}  // namespace
}  // namespace ordeal::checker
