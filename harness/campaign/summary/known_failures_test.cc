#include "harness/campaign/summary/known_failures.h"

#include <gtest/gtest.h>

#include "harness/spec/testing/refusal.h"

namespace ordeal::harness {
namespace {

TEST(KnownFailures, AreFoundByTheirFingerprintUntilTheirDay) {
  const auto known = parse_known_failures(R"(- {failure: linearizable/stale/links, link: "https://example.org/12"}
- {failure: status/*, until: 2026-12-24}
)",
                                          "known.yaml");
  const auto link = [&](const char* fingerprint, const char* today) {
    const KnownFailure* found = find_known(known, {fingerprint}, "raftd", today);
    return found == nullptr ? "new" : found->failure;
  };
  EXPECT_EQ(link("linearizable/stale/links", "2030-01-01"), "linearizable/stale/links");
  EXPECT_EQ(link("linearizable/stale/nodes", "2026-12-01"), "new");
  EXPECT_EQ(link("status/two-leaders/kill", "2026-12-24"), "status/*");
  EXPECT_EQ(link("status/two-leaders/kill", "2026-12-25"), "new");
}

TEST(KnownFailures, WithATargetCoverOnlyThatSystem) {
  const auto known = parse_known_failures("- {failure: exits/*, target: etcd}", "known.yaml");
  EXPECT_TRUE(are_known(known, {{.fingerprint = "exits/a/nodes"}}, "etcd", ""));
  EXPECT_FALSE(are_known(known, {{.fingerprint = "exits/a/nodes"}}, "etcd-next", ""));
  EXPECT_EQ(patterns_in_force(known, "etcd", "").size(), 1U);
  EXPECT_TRUE(patterns_in_force(known, "etcd-next", "").empty());
}

TEST(KnownFailures, WithALogLineCoverOnlyRunsThatAreKnownToHaveLoggedIt) {
  const auto known = parse_known_failures("- {failure: exits/*, log: no snapshot *}", "known.yaml");
  EXPECT_TRUE(are_known(known, {{.fingerprint = "exits/a/nodes", .logged = {"no snapshot *"}}}, "raftd", ""));
  EXPECT_TRUE(are_known(known, {{.fingerprint = "exits/a/nodes", .nearby = {"warn no snapshot for *"}}}, "raftd", ""));
  EXPECT_FALSE(
      are_known(known, {{.fingerprint = "exits/a/nodes", .uncommon = {"warn no snapshot for *"}}}, "raftd", ""));
  EXPECT_FALSE(are_known(known, {{.fingerprint = "exits/a/nodes", .logged = {"other"}}}, "raftd", ""));
  EXPECT_FALSE(are_known(known, {{.fingerprint = "status/a/nodes", .logged = {"no snapshot *"}}}, "raftd", ""));
}

TEST(KnownFailures, MayBeEmptyAndMayStandUnderTheKeyOfACampaign) {
  const std::pair<const char*, std::size_t> cases[] = {{"", 0},
                                                       {"# all fixed\n", 0},
                                                       {"---\n", 0},
                                                       {"[]", 0},
                                                       {"known:", 0},
                                                       {"known: []", 0},
                                                       {"known: [{failure: exits/*}]", 1}};
  for (const auto& [yaml, size] : cases) EXPECT_EQ(parse_known_failures(yaml, "known.yaml").size(), size) << yaml;
}

TEST(KnownFailures, WhatIsWrongIsSaidWithItsPlace) {
  const std::pair<const char*, const char*> cases[] = {
      {"- {link: x}", "known.yaml:1:3: [0].failure: missing required key; add the fingerprint of the known failure"},
      {"- {failure: x, log: '*'}",
       "known.yaml:1:21: [0].log: \"*\" matches every line; quote some words of the line, or remove this key"},
      {"- {failure: x, until: soon}",
       "known.yaml:1:23: [0].until: \"soon\" is not a date; expected YYYY-MM-DD, such as 2027-03-01"}};
  for (const auto& one : cases) {
    EXPECT_EQ(refusal_by([&] { parse_known_failures(one.first, "known.yaml"); }), one.second);
  }
}

}  // namespace
}  // namespace ordeal::harness
