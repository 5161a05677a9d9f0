#include "harness/cluster/nodes/process_table.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <string>

namespace ordeal::harness {
namespace {

std::string stat_line(const std::string& name, const std::string& state, int threads = 1) {
  return "12 (" + name + ") " + state + " 3 12 11 0 -1 4194560 90 0 0 0 0 0 0 0 20 0 " + std::to_string(threads) +
         " 0 5371 2285568 300 18446744073709551615\n";
}

TEST(ProcessTable, AStatLineIsReadWhateverTheProcessIsCalled) {
  for (const char* name : {"raftd", "a b", "a) S 7 8 9", "((", "", ")"}) {
    SCOPED_TRACE(name);
    EXPECT_EQ(os::parse_stat(stat_line(name, "S")),
              (os::TaskStat{.pid = 12, .parent = 3, .session = 11, .state = 'S', .start_ticks = 5371}));
  }
}

TEST(ProcessTable, AProcessIsAZombieOnceAllItsThreadsHaveEnded) {
  struct Case {
    const char* state;
    int threads;
    bool zombie;
  };
  for (const Case& c : {Case{"R", 1, false},
                        {"S", 4, false},
                        {"T", 1, false},
                        {"D", 1, false},
                        {"Z", 1, true},
                        {"X", 0, true},
                        {"Z", 3, false}}) {
    SCOPED_TRACE(std::string(c.state) + std::to_string(c.threads));
    const auto entry = os::parse_stat(stat_line("raftd", c.state, c.threads));
    ASSERT_TRUE(entry);
    EXPECT_EQ(entry->is_zombie(), c.zombie);
  }
}

TEST(ProcessTable, WhatIsNoStatLineIsRefused) {
  const std::string whole = stat_line("raftd", "S");
  for (const std::string& line : {std::string(), std::string("12"), std::string("12 (a) S"), std::string("x") + whole,
                                  std::string("\xff\x00)", 3), whole.substr(0, whole.find(" 20 0"))}) {
    SCOPED_TRACE(line);
    EXPECT_FALSE(os::parse_stat(line));
  }
}

TEST(ProcessTable, AStatFileThatCannotBeReadIsNone) {
  EXPECT_FALSE(os::read_stat("/nowhere/stat"));
  // It can be opened but not read, like the file of a process that ends in between.
  EXPECT_FALSE(os::read_stat("/proc/self"));
  EXPECT_TRUE(os::read_stat("/proc/self/stat"));
}

TEST(ProcessTable, ANodeIsItsSessionAndWhateverDescendsFromIt) {
  const os::TaskStat harness{2, 1, 1, 'S'}, leader{10, 2, 10, 'S'}, worker{11, 10, 10, 'S'}, daemon{12, 11, 12, 'S'},
      below_daemon{13, 12, 12, 'S'}, orphan{14, 1, 10, 'S'}, other{20, 2, 20, 'S'};
  os::TaskStat dead_leader = leader, dead_worker = worker;
  dead_leader.state = dead_worker.state = 'Z';
  struct Case {
    const char* name;
    std::vector<os::TaskStat> table;
    std::vector<pid_t> live;
  };
  const Case cases[] = {
      {"nothing of it", {harness, other}, {}},
      {"alone", {harness, leader, other}, {10}},
      {"children in any order", {below_daemon, orphan, daemon, worker, leader, harness}, {10, 11, 12, 13, 14}},
      {"zombies do not count, their children do", {dead_leader, dead_worker, daemon, other}, {12}},
      {"the leader is gone", {worker, orphan, other}, {11, 14}},
      {"only a zombie is left", {dead_leader, harness}, {}},
  };
  for (const Case& c : cases) {
    SCOPED_TRACE(c.name);
    EXPECT_EQ(live_processes_of(10, c.table), c.live);
  }
}

TEST(ProcessTable, TheMachinesTableHoldsThisProcess) {
  const std::vector<os::TaskStat> table = read_process_table();
  const auto own = std::ranges::find(table, ::getpid(), &os::TaskStat::pid);
  ASSERT_NE(own, table.end());
  EXPECT_EQ(own->parent, ::getppid());
  EXPECT_EQ(own->session, ::getsid(0));
  EXPECT_FALSE(own->is_zombie());
}

}  // namespace
}  // namespace ordeal::harness
