#include "harness/spec/target/client_abilities.h"

#include <gmock/gmock.h>

#include "harness/spec/script/fit.h"
#include "harness/spec/testing/refusal.h"

namespace ordeal::harness {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

TEST(ClientAbilities, RaftdCanDoEverything) {
  for (const std::string f : {"read", "write", "cas", "increment"}) {
    for (const std::string mode : {"linearizable", "lease", "follower", "local"}) {
      EXPECT_EQ(why_not_able({ClientKind::raftd}, f, mode), "");
    }
  }
}

TEST(ClientAbilities, EtcdHasNeitherSessionsNorLeasesOfTheLeader) {
  const ClientSpec etcd{ClientKind::etcd_v3};
  for (const std::string f : {"read", "write", "cas"}) EXPECT_EQ(why_not_able(etcd, f, "linearizable"), "");
  for (const std::string mode : {"linearizable", "follower", "local"}) EXPECT_EQ(why_not_able(etcd, "read", mode), "");
  EXPECT_THAT(why_not_able(etcd, "increment", "linearizable"), HasSubstr("sessions"));
  EXPECT_THAT(why_not_able(etcd, "read", "lease"), HasSubstr("lease"));
  EXPECT_EQ(why_not_able(etcd, "write", "lease"), "");
}

TEST(ClientAbilities, AnyWayToReadIsEachThatPromisesLinearizableAnswersAndThatTheClientKnows) {
  workloads::RegisterSpec workload;
  workload.read = "any";
  EXPECT_THAT(read_modes_of(workload, {ClientKind::raftd}), ElementsAre("linearizable", "lease", "follower"));
  EXPECT_THAT(read_modes_of(workload, {ClientKind::etcd_v3}), ElementsAre("linearizable", "follower"));
  EXPECT_THAT(read_modes_of(workload, {ClientKind::adapter}), ElementsAre("linearizable"));
  workload.read = "local";
  EXPECT_THAT(read_modes_of(workload, {ClientKind::raftd}), ElementsAre("local")) << "only who asks for them gets them";
}

std::string refusal(const workloads::WorkloadSpec& workload, ClientKind kind) {
  Target target;
  target.name = "t";
  target.client = {kind};
  return refusal_by([&] {
    Plan plan;
    plan.workload = workload;
    script::fit_plan(plan, target, "plan.yaml");
  });
}

TEST(ClientAbilities, AWorkloadThatTheClientCannotDoIsRefusedBeforeAnythingStarts) {
  workloads::RegisterSpec leases;
  leases.read = "lease";
  EXPECT_EQ(refusal(workloads::CounterSpec{}, ClientKind::raftd), "accepted");
  EXPECT_EQ(refusal(workloads::RegisterSpec{}, ClientKind::etcd_v3), "accepted");
  EXPECT_EQ(refusal(workloads::SetSpec{}, ClientKind::etcd_v3), "accepted");
  EXPECT_THAT(refusal(workloads::CounterSpec{}, ClientKind::etcd_v3),
              HasSubstr("plan.yaml: workload counter: the client for t cannot increment"));
  EXPECT_THAT(refusal(leases, ClientKind::etcd_v3),
              HasSubstr("plan.yaml: workload register: the client for t cannot read"));
}

}  // namespace
}  // namespace ordeal::harness
