// The simulator's supervisor with real programs. It is tested here because it needs a sandbox.

#include <gmock/gmock.h>

#include "harness/cluster/sandbox/testing/world.h"
#include "os/process.h"
#include "simulator/guest/guest.h"
#include "simulator/supervisor/simulate.h"

namespace ordeal::harness::testing {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

std::string why_no_simulator() {
  return why_no_sandbox() + simulator::why_unavailable();
}
using Simulator = SkippedFor<why_no_simulator>;

int run_program(const std::string& name, const os::Descriptor& output) {
  ask(simulator::guest::StartClock{0});
  const int status = os::Process({.arguments = {"/usr/bin/python3", "-BS", SIMULATED_PROGRAMS, name},
                                  .directory = "/run",
                                  .output = output.get(),
                                  .errors = output.get()})
                         .wait();
  output.write_all(os::describe_status(status));
  return 0;
}

struct SimulatedProgram {
  std::string output, trace;
  bool operator==(const SimulatedProgram&) const = default;
};

SimulatedProgram simulate_program(const std::string& name, simulator::Options options = {}) {
  const os::Descriptor output = os::memory_file(), trace = os::memory_file();
  options.trace = [&](const simulator::TraceEvent& event) { trace.write_all(to_string(event) + "\n"); };
  options.refused = [&](std::uint16_t, const std::string& what) { output.write_all("refused " + what); };
  const auto simulate = [&] {
    try {
      EXPECT_EQ(simulator::simulate(options, [&] { return run_program(name, output); }), 0);
    } catch (const simulator::Unsupported& error) {
      output.write_all(error.what());
    }
  };
  EXPECT_EQ(in_own_sandbox(simulate), 0);
  return {output.read_at(0, output.size()), trace.read_at(0, trace.size())};
}

TEST_F(Simulator, BehavesLikeTheKernelAndTheSameEveryTime) {
  for (const std::string name : {"blocking_transfers_are_complete",
                                 "a_stream_can_be_half_closed",
                                 "closing_with_unread_data_resets",
                                 "a_closed_port_refuses",
                                 "a_shutdown_ends_a_blocked_accept",
                                 "waits_end_at_their_timeouts",
                                 "a_signal_interrupts_or_restarts_a_call",
                                 "children_are_stopped_killed_and_awaited",
                                 "exec_ends_the_other_threads",
                                 "a_loop_around_the_clock_lets_others_run",
                                 "signals_can_be_read_from_a_descriptor",
                                 "timers_send_signals_and_start_threads",
                                 "a_pid_namespace_has_its_own_ids_and_ends_with_its_first_process",
                                 "the_first_process_of_a_namespace_can_crash",
                                 "a_file_lock_is_awaited",
                                 "only_a_full_socket_wakes_its_writer",
                                 "asynchronous_writes_complete",
                                 "a_loop_around_a_poll_lets_others_run",
                                 "listeners_share_a_port",
                                 "a_duplicated_socket_is_reset",
                                 "the_machine_has_its_usual_files",
                                 "random_file_operations",
                                 "random_socket_operations"}) {
    SCOPED_TRACE(name);
    const os::Descriptor real = os::memory_file();
    in_own_sandbox([&] { run_program(name, real); });
    EXPECT_THAT(real.read_at(0, real.size()), ::testing::EndsWith("exit status 0"));
    const SimulatedProgram simulated = simulate_program(name);
    EXPECT_EQ(simulated.output, real.read_at(0, real.size()));
    EXPECT_TRUE(simulated == simulate_program(name));
  }
}

// Only virtual time guarantees that the read has blocked by then.
TEST_F(Simulator, LetsABlockedReadKeepItsFileWhenTheDescriptorIsReused) {
  EXPECT_EQ(simulate_program("a_blocked_read_keeps_its_file").output, "exit status 0");
}

TEST_F(Simulator, FailsACallThatItCannotSimulateIfProgramsHaveAFallback) {
  EXPECT_EQ(simulate_program("use_calls_that_have_a_fallback").output, "exit status 0");
}

TEST_F(Simulator, GivesASynchronousWriteTheDurationOfASync) {
  EXPECT_EQ(simulate_program("synchronous_writes_take_time").output, "exit status 0");
}

TEST_F(Simulator, LetsTheSeedAloneDecideWhatAProgramObserves) {
  const std::string first = simulate_program("observe", {.seed = 1}).output;
  EXPECT_THAT(first, ::testing::EndsWith("exit status 0"));
  EXPECT_EQ(simulate_program("observe", {.seed = 1}).output, first);
  const auto thread_order = [](const std::string& output) { return output.substr(0, output.find(']')); };
  EXPECT_NE(thread_order(simulate_program("observe", {.seed = 2}).output), thread_order(first));
  const std::string branch = simulate_program("observe", {.seed = 1, .reseeds = {{30min, 2}}}).output;
  EXPECT_EQ(thread_order(branch), thread_order(first));
  EXPECT_NE(branch, first);
}

TEST_F(Simulator, NamesWhatItCannotSimulate) {
  EXPECT_THAT(simulate_program("create_a_semaphore").output, HasSubstr("made the unsupported system call semget"));
  EXPECT_THAT(simulate_program("spin", {.spin_limit = 1s}).output,
              HasSubstr("\"python3\" of the harness or its adapter spins"));
  EXPECT_THAT(simulate_program("wait_to_open_a_fifo", {.spin_limit = 2s}).output, HasSubstr("blocks in openat"));
  EXPECT_THAT(simulate_program("need_a_hidden_file").output, HasSubstr("refused /proc/vmstat"));
}

TEST_F(Simulator, NeedsNoPrivileges) {
  for_every_user([] {
    const auto main = [] {
      return os::run({.arguments = {"sh", "-c", "sleep 61; date -u +%FT%R"}}, 2min).output == "2027-01-01T00:01\n" ? 0
                                                                                                                   : 1;
    };
    EXPECT_EQ(simulator::simulate({}, main), 0);
  });
}

}  // namespace
}  // namespace ordeal::harness::testing
