#include "harness/record/logs/log_tail.h"

#include <gtest/gtest.h>

#include <fstream>

#include "harness/record/testing/temporary_directory.h"

namespace ordeal::harness {
namespace {

class LogTails : public ::testing::Test {
 protected:
  void append(const std::string& text) const { std::ofstream(file_, std::ios::app) << text; }

  const TemporaryDirectory folder_;
  const std::filesystem::path file_ = folder_.path() / "stderr.log";
};

TEST_F(LogTails, ALineCountsOnceAndOnlyWhenItIsWhole) {
  LogTail tail(file_);
  EXPECT_FALSE(tail.wrote({"leader"})) << "the file is not there yet";
  append("term 1: lea");
  EXPECT_FALSE(tail.wrote({"leader"}));
  append("der\nterm 2: follower\n");
  EXPECT_TRUE(tail.wrote({"leader"}));
  EXPECT_FALSE(tail.wrote({"leader"})) << "that line was seen before";
  append("term 3: leader\n");
  EXPECT_TRUE(tail.wrote({"leader"}));
}

TEST_F(LogTails, ALineCountsOnceIfItContainsAnyOfTheTexts) {
  append("cut a segment\nrolled over\nrolled over and cut\nidle\n");
  EXPECT_EQ(LogTail(file_).count({"cut", "rolled"}), 3);
}

TEST_F(LogTails, WhatTheHarnessWroteIsNoLineOfTheNode) {
  append("--- ordeal: starting n1 as a leader\n");
  EXPECT_FALSE(LogTail(file_).wrote({"leader"}));
}

TEST_F(LogTails, TheLinesOfAnEarlierLifeDoNotCount) {
  append("--- ordeal: starting n1\nterm 1: leader\n--- ordeal: n1 ended\n--- ordeal: starting n1\nterm 2: follower\n");
  LogTail tail(file_, present_life(file_));
  EXPECT_FALSE(tail.wrote({"leader"}));
  EXPECT_TRUE(LogTail(file_, present_life(file_)).wrote({"follower"}));
}

}  // namespace
}  // namespace ordeal::harness
