// The fixture of tests that run once with each firewall. A firewall that this machine lacks is skipped.

#pragma once

#include <gtest/gtest.h>

#include <string>

#include "harness/cluster/sandbox/testing/world.h"
#include "nemesis/inject/network/firewall.h"

namespace ordeal::harness::testing {

template <std::string (*WhyNot)()>
class WithEachFirewall : public SkippedFor<WhyNot>, public ::testing::WithParamInterface<std::string> {
 protected:
  WithEachFirewall() {
    using enum nemesis::FirewallChoice;
    nemesis::chosen_firewall = GetParam() == "iptables" ? iptables : nftables;
  }
  void TearDown() override { nemesis::chosen_firewall = nemesis::FirewallChoice::automatic; }
};

inline auto each_firewall() {
  return ::testing::Values("nftables", "iptables");
}

}  // namespace ordeal::harness::testing
