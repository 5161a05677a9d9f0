#include "harness/record/events/snapshots_seen.h"

#include <gtest/gtest.h>

#include "checker/status/status_check.h"

namespace ordeal::harness {
namespace {

struct Told {
  std::int64_t life, begin, end, commit;
  const char* role = "follower";
};

std::vector<SnapshotSeen> seen_in(const std::vector<Told>& answers) {
  SnapshotsSeen snapshots;
  for (const Told& told : answers) {
    checker::Event event{.process = checker::nemesis_process, .f = checker::status_observation};
    event.value = checker::Map{{"node", "n2"},      {"life", told.life},       {"commit", told.commit},
                               {"role", told.role}, {"log_begin", told.begin}, {"log_end", told.end}};
    snapshots.observe(event);
  }
  return snapshots.seen();
}

TEST(SnapshotsSeen, AreThoseThatANodeDidNotMakeOfWhatItHadCommitted) {
  using How = SnapshotSeen::How;
  const auto one = [](std::int64_t upto, How how) {
    return std::vector<SnapshotSeen>{{.time = {}, .node = "n2", .upto = upto, .how = how}};
  };
  EXPECT_EQ(seen_in({{0, 0, 40, 40}, {0, 90, 95, 95}}), one(90, How::installed));
  EXPECT_EQ(seen_in({{0, 0, 40, 40}, {1, 30, 45, 30}}), one(30, How::started_from));
  EXPECT_EQ(seen_in({{0, 0, 40, 40}, {0, 45, 45, 42}}), one(45, How::installed));
  EXPECT_EQ(seen_in({{0, 0, 40, 40}, {0, 90, 95, 95, "leader"}}), std::vector<SnapshotSeen>{});
  EXPECT_EQ(seen_in({{0, 0, 46, 40}, {0, 45, 46, 42}}), one(45, How::ahead));
  EXPECT_EQ(seen_in({{0, 0, 40, 40}, {0, 30, 45, 45}, {0, 40, 60, 60}}), std::vector<SnapshotSeen>{});
  EXPECT_EQ(seen_in({{0, 0, 40, 40}, {1, 0, 40, 0}}), std::vector<SnapshotSeen>{});
}

}  // namespace
}  // namespace ordeal::harness
