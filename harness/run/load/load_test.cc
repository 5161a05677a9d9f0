#include "harness/run/load/load.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <numeric>
#include <set>
#include <stdexcept>
#include <string>
#include <system_error>
#include <thread>
#include <vector>

#include "harness/cluster/testing/scripted_server.h"
#include "harness/record/testing/recorded_history.h"
#include "harness/run/load/recorded_client.h"
#include "harness/run/testing/register_stub.h"

namespace ordeal::harness {
namespace {

using namespace std::chrono_literals;
using checker::Event;
using checker::EventType;
using checker::History;
using checker::Process;
using workloads::Operation;

void wait_until(const std::function<bool()>& condition) {
  while (!condition()) std::this_thread::sleep_for(1ms);
}

LoadOptions options_of(const std::vector<std::string>& addresses, int clients) {
  LoadOptions options;
  options.clients = clients;
  options.timeout = {20s, 20s};
  for (std::size_t i = 0; i < addresses.size(); ++i) {
    options.endpoints.push_back({fmt::format("n{}", i + 1), addresses[i]});
  }
  return options;
}

// Draws from another generator, and remembers the outcomes that it is given.
class Listening : public workloads::Generator {
 public:
  Operation next(Process process) override { return inner_->next(process); }
  void returned(const Event& completion) override {
    inner_->returned(completion);
    reported.push_back(completion);
  }
  std::vector<std::string> take_retired_keys() override { return inner_->take_retired_keys(); }
  std::vector<Operation> final_reads() const override { return inner_->final_reads(); }
  Operation probe() const override { return inner_->probe(); }

  History reported;

 private:
  std::unique_ptr<Generator> inner_ = workloads::RegisterSpec().generator(7);
};

// Each operation has a key of its own, the first one "held". A key is retired as soon as it is drawn.
class OneOperationPerKey : public workloads::Generator {
 public:
  Operation next(Process) override {
    std::string key = drawn_ == 0 ? "held" : fmt::format("k{}", drawn_);
    ++drawn_;
    retired_.push_back(key);
    return {"write", key, drawn_};
  }
  void returned(const Event&) override {}
  std::vector<std::string> take_retired_keys() override { return std::exchange(retired_, {}); }
  std::vector<Operation> final_reads() const override { return {}; }
  Operation probe() const override { return {}; }

 private:
  int drawn_ = 0;
  std::vector<std::string> retired_;
};

TEST(ClientProgress, NeedsAServedWriteUnlessTheClientOnlyReadsOrItsNodeRefersToTheLeader) {
  const Event read{.type = EventType::ok, .f = "read"}, write{.type = EventType::ok, .f = "write"};
  const auto failed = [](const char* error) { return Event{.type = EventType::fail, .f = "cas", .error = error}; };
  History only_reads_work(20, read);
  only_reads_work.front() = failed("overloaded");
  const std::pair<History, bool> table[] = {{{read}, false},
                                            {History(8, read), true},
                                            {only_reads_work, false},
                                            {{failed("unknown_session"), write}, true},
                                            {{failed("mismatch")}, true},
                                            {{failed(not_leader)}, true}};
  for (const auto& [completions, continues] : table) {
    ClientProgress progress;
    progress.expect(0, "n1");
    progress.completed(0, write, 0);  // it began too early
    progress.invoked(0);
    for (const Event& completion : completions) progress.completed(0, completion, 0);
    EXPECT_EQ(progress.progress().waiting.empty(), continues) << completions.front().error << completions.size();
  }
}

// Which rule of event.h a finished history breaks; empty: none.
std::string contract_violation(const History& history) {
  std::set<Process> busy, retired;
  for (const Event& event : history) {
    if (retired.contains(event.process)) return fmt::format("{}: the process was retired", event.index);
    bool is_call = event.type == EventType::invoke;
    if (is_call == busy.contains(event.process)) return fmt::format("{}: call and return in disorder", event.index);
    if (is_call) busy.insert(event.process);
    if (!is_call) busy.erase(event.process);
    if (event.type == EventType::info) retired.insert(event.process);
  }
  return busy.empty() ? "" : fmt::format("process {} never returned", *busy.begin());
}

LoadCounts counted(const History& history) {
  LoadCounts counts;
  for (const Event& event : history) {
    if (event.type == EventType::ok) ++counts.ok;
    if (event.type == EventType::ok && event.f != "read") ++counts.written;
    if (event.type == EventType::fail) ++counts.fail;
    if (event.type == EventType::info) ++counts.info;
  }
  return counts;
}

// How often no operation was called for more than `length`.
std::ptrdiff_t rests(const History& history, std::chrono::nanoseconds length) {
  std::vector<std::chrono::nanoseconds> calls;
  for (const Event& event : history) {
    if (event.type == EventType::invoke) calls.push_back(event.time);
  }
  std::adjacent_difference(calls.begin(), calls.end(), calls.begin());
  return std::ranges::count_if(calls, [&](auto since_the_last) { return since_the_last > length; });
}

class LoadTest : public RecordingTest {
 protected:
  static void run_until(Load& load, const std::function<bool()>& condition) {
    load.start();
    wait_until(condition);
    load.stop();
  }

  Listening generator_;
};

TEST_F(LoadTest, RestsBetweenBursts) {
  RegisterStub stub;
  LoadOptions options = options_of({stub.address()}, 3);
  options.bursts = Bursts{.lasting = {1ms, 5ms}, .apart = {40ms, 50ms}};
  Load load(options, generator_, recorder_);
  run_until(load, [&] { return rests(recorded(recorder_), 35ms) >= 3; });
  EXPECT_EQ(contract_violation(recorded(recorder_)), "");
}

TEST_F(LoadTest, TheHistoryObeysTheContractAndTheCountsAreTheHistorys) {
  RegisterStub stub({.forget_every = 7, .refuse_every = 11, .held_key = ""});
  Load load(options_of({stub.address()}, 8), generator_, recorder_);
  run_until(load, [&] { return load.counts().ok > 500 && load.counts().info > 20; });

  History history = recorded(recorder_);
  EXPECT_EQ(contract_violation(history), "");
  EXPECT_EQ(load.counts(), counted(history));
  EXPECT_EQ(load.counts().open, 0U);
  EXPECT_EQ(load.failure(), nullptr);
  History returns;
  std::copy_if(history.begin(), history.end(), std::back_inserter(returns),
               [](const Event& event) { return event.type != EventType::invoke; });
  EXPECT_EQ(generator_.reported, returns) << "the generator is told every return, in the order of the history";
  EXPECT_EQ(load.processes().first_unused(), 8 + static_cast<Process>(load.counts().info));
}

TEST_F(LoadTest, ProcessNumbersAreTheFirstFreeOnesAndEachInfoTakesANewOne) {
  RegisterStub stub({.forget_every = 1, .refuse_every = 0, .held_key = ""});
  LoadOptions options = options_of({stub.address()}, 3);
  options.first_process = 100;
  Load load(options, generator_, recorder_);
  run_until(load, [&] { return load.counts().info > 10; });
  std::set<Process> used;
  for (const Event& event : recorded(recorder_)) used.insert(event.process);
  EXPECT_EQ(*used.begin(), 100);
  EXPECT_GE(used.size(), load.counts().info);
  EXPECT_LT(*used.rbegin(), load.processes().first_unused());
}

TEST_F(LoadTest, ClientsAreSpreadOverTheNodesAndStayThere) {
  RegisterStub first, second;
  Load load(options_of({first.address(), second.address()}, 5), generator_, recorder_);
  run_until(load, [&] { return first.requests() > 100 && second.requests() > 100; });
  std::map<std::string, std::set<Process>> processes;
  for (const Event& event : recorded(recorder_)) processes[event.node].insert(event.process);
  std::map<std::string, std::set<Process>> expected{{"n1", {0, 2, 4}}, {"n2", {1, 3}}};
  EXPECT_EQ(processes, expected);
}

TEST_F(LoadTest, TheClientsOfANodeReadInDifferentWays) {
  RegisterStub never_by_lease({.held_key = "read=lease"});
  LoadOptions options = options_of({never_by_lease.address()}, 4);
  options.timeout = {1s, 1s};
  options.read_modes = {"linearizable", "lease"};
  Load load(options, generator_, recorder_);
  run_until(load, [&] { return never_by_lease.requests() > 100; });
  std::set<Process> answered;
  for (const Event& event : recorded(recorder_)) {
    if (event.type == EventType::ok && event.f == "read") answered.insert(event.process);
  }
  EXPECT_EQ(answered, (std::set<Process>{0, 2}));
}

TEST_F(LoadTest, AKeyIsRetiredOnlyWhenNoOperationOnItIsOpen) {
  RegisterStub stub({.forget_every = 0, .refuse_every = 0, .held_key = "held"});
  OneOperationPerKey generator;
  Load load(options_of({stub.address()}, 2), generator, recorder_);
  load.start();
  std::vector<std::string> keys;
  auto take = [&] {
    for (std::string& key : load.take_retired_keys()) keys.push_back(std::move(key));
    return keys.size();
  };
  wait_until([&] { return take() >= 100; });
  EXPECT_EQ(std::count(keys.begin(), keys.end(), "held"), 0);
  stub.release();
  wait_until([&] { return take() > 0 && std::count(keys.begin(), keys.end(), "held") > 0; });
  load.stop();
  take();
  std::set<std::string> once(keys.begin(), keys.end());
  EXPECT_EQ(once.size(), keys.size()) << "each key is retired once";
  EXPECT_EQ(keys.size(), load.counts().ok);
}

TEST_F(LoadTest, StopWaitsForTheOpenOperationsWhichEndWithinTheirTimeout) {
  RegisterStub stub({.forget_every = 0, .refuse_every = 0, .held_key = "/"});  // holds every request
  LoadOptions options = options_of({stub.address()}, 4);
  options.timeout = {100ms, 100ms};
  Load load(options, generator_, recorder_);
  run_until(load, [&] { return load.counts().open == 4; });
  load.stop();
  EXPECT_EQ(contract_violation(recorded(recorder_)), "");
  EXPECT_EQ(load.counts().open, 0U);
}

TEST_F(LoadTest, APatientClientStillWaitsWhereAnotherHasGivenUpAgainAndAgain) {
  RegisterStub stub({.forget_every = 0, .refuse_every = 0, .held_key = "/"});  // holds every request
  LoadOptions options = options_of({stub.address()}, 2);
  options.timeout = {10ms, 1h};
  Load load(options, generator_, recorder_);
  load.start();
  wait_until([&] { return load.counts().info + load.counts().fail >= 5; });
  stub.release();
  load.stop();
  for (const Event& event : recorded(recorder_)) {
    EXPECT_FALSE(event.process == 1 && event.error == "timeout");
  }
}

TEST_F(LoadTest, ARateIsNotExceeded) {
  RegisterStub stub;
  LoadOptions options = options_of({stub.address()}, 4);
  options.rate = 200;
  Load load(options, generator_, recorder_);
  run_until(load, [&] { return load.counts().ok + load.counts().fail >= 60; });
  History history = recorded(recorder_);
  // The load may make up for 20 ms of missed slots, and each of the 4 clients may have one slot in hand.
  std::chrono::nanoseconds took = history.back().time - history.front().time;
  EXPECT_GE(took, 5ms * (60 - 1 - 4 - 4));
}

TEST_F(LoadTest, StopEndsAClientThatWaitsForItsSlot) {
  RegisterStub stub;
  LoadOptions options = options_of({stub.address()}, 2);
  options.rate = 1e-6;  // the second slot is eleven days away
  Load load(options, generator_, recorder_);
  run_until(load, [&] { return load.counts().ok + load.counts().fail == 1; });
  EXPECT_EQ(recorded(recorder_).size(), 2U);
}

TEST_F(LoadTest, ADeadNodeIsAskedAgainOnlyAfterAPause) {
  RefusingPort dead;
  Load load(options_of({dead.address()}, 1), generator_, recorder_);
  run_until(load, [&] { return load.counts().fail >= 6; });
  History history = recorded(recorder_);
  EXPECT_EQ(history[1].error, "refused");
  for (std::size_t i = 2; i < history.size(); i += 2) EXPECT_GE(history[i].time - history[i - 1].time, 20ms);
  EXPECT_EQ(load.counts().info, 0U);
}

TEST_F(LoadTest, AFullDiskStopsTheLoadAndSaysWhy) {
  RegisterStub stub;
  Recorder full("/dev/full");
  Load load(options_of({stub.address()}, 3), generator_, full);
  run_until(load, [&] { return load.failure() != nullptr; });
  EXPECT_THROW(std::rethrow_exception(load.failure()), std::system_error);
  EXPECT_EQ(stub.requests(), 0U) << "nothing may leave whose call is not recorded";
}

TEST_F(LoadTest, ALoadThatNeverStartedStopsAndAWrongAddressIsRefusedAtOnce) {
  Load load(options_of({"127.0.0.1:1"}, 3), generator_, recorder_);
  load.stop();
  EXPECT_EQ(load.counts(), LoadCounts{});
  EXPECT_THROW(Load(options_of({"n1:8100"}, 3), generator_, recorder_), std::invalid_argument);
}

TEST_F(LoadTest, PipeliningClientsOfANodeShareAConnection) {
  ScriptedServer server({{ReceiveRequest{}, ReceiveRequest{}, ReceiveRequest{}}});
  LoadOptions options = options_of({server.address()}, 3);
  options.timeout = {100ms, 100ms};
  options.behaviors.pipeline = true;
  Load load(options, generator_, recorder_);
  run_until(load, [&] { return server.received().size() == 3; });  // it stops although no response ever comes
  for (const std::string& request : server.received()) EXPECT_NE(request, "");
}

TEST_F(LoadTest, TheHistoryObeysTheContractWithAllClientBehaviors) {
  RegisterStub stub({.forget_every = 50, .refuse_every = 11, .held_key = ""});
  LoadOptions options = options_of({stub.address(), stub.address()}, 10);
  options.behaviors = {.retry = true, .pipeline = true, .abandon = true};
  Load load(options, generator_, recorder_);
  run_until(load, [&] {
    return load.counts().ok > 300 && std::ranges::count(recorded(recorder_), "abandoned", &Event::error) > 0;
  });
  EXPECT_EQ(contract_violation(recorded(recorder_)), "");
  EXPECT_EQ(load.failure(), nullptr);
}

}  // namespace
}  // namespace ordeal::harness
