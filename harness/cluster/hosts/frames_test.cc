#include "harness/cluster/hosts/frames.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <array>

#include "harness/cluster/adapter/adapter_program.h"
#include "harness/cluster/hosts/agent_script.h"
#include "harness/cluster/hosts/evidence_text.h"
#include "harness/cluster/hosts/host_injector.h"

namespace ordeal::harness {
namespace {

using std::chrono::milliseconds;

struct Wire {
  Wire() {
    std::array<int, 2> ends{};
    EXPECT_EQ(::pipe2(ends.data(), O_CLOEXEC), 0);
    out = os::Descriptor(ends[0]);
    in = os::Descriptor(ends[1]);
  }
  os::Descriptor out, in;
};

TEST(Frames, ArriveAsTheyWereWrittenWithWhateverBytes) {
  const Wire wire;
  write_bytes(wire.in, "a login greets\n");
  write_frame(wire.in, {{{"event", "output"}}, std::string("{\n\0}", 4)});
  write_frame(wire.in, {{{"reply", 7}}});
  FrameReader reader(wire.out.get());
  EXPECT_EQ(reader.next_line(milliseconds(0)), "a login greets");
  const auto first = reader.next(milliseconds(0)), second = reader.next(milliseconds(0));
  ASSERT_TRUE(first && second);
  EXPECT_EQ(first->text("event"), "output");
  EXPECT_EQ(first->bytes, std::string("{\n\0}", 4));
  EXPECT_EQ(second->number("reply"), 7);
  EXPECT_TRUE(second->bytes.empty());
}

TEST(Frames, ThatHaveComeInPartAreAwaited) {
  Wire wire;
  FrameReader reader(wire.out.get());
  write_bytes(wire.in, R"({"bytes":)");
  EXPECT_FALSE(reader.next(milliseconds(0)));
  write_bytes(wire.in, "3}\nab");
  EXPECT_FALSE(reader.next(milliseconds(0)));
  EXPECT_FALSE(reader.closed());
  write_bytes(wire.in, "c");
  EXPECT_EQ(reader.next(milliseconds(0)).value().bytes, "abc");
  wire.in.close();
  EXPECT_FALSE(reader.next(milliseconds(0)));
  EXPECT_TRUE(reader.closed());
}

TEST(Frames, OfNobodyWeKnowAreRefused) {
  const Wire wire;
  write_bytes(wire.in, "Welcome to Debian\n");
  EXPECT_THROW(FrameReader(wire.out.get()).next(milliseconds(0)), std::runtime_error);
}

TEST(Evidence, SurvivesTheWay) {
  const nemesis::Evidence evidence{.effect = true,
                                   .counts = {{"dropped_packets", 112}, {"links_cut", 2}},
                                   .note = "n",
                                   .losses = {{.node = "n1", .file = "log", .bytes = 7, .age = milliseconds(3)}}};
  const nemesis::Evidence reported = evidence_of({to_fields(evidence)});
  EXPECT_EQ(reported.effect, evidence.effect);
  EXPECT_EQ(reported.counts, evidence.counts);
  EXPECT_EQ(reported.note, evidence.note);
  EXPECT_EQ(reported.losses, evidence.losses);
}

TEST(ShareOfAnAim, IsWhatTheNodeItselfHasToDo) {
  const nemesis::Aim nodes{.nodes = {"n1", "n3"}, .draw = 5};
  EXPECT_EQ(share_of(nodes, "n1"), (nemesis::Aim{.nodes = {"n1"}, .draw = 5}));
  EXPECT_EQ(share_of(nodes, "n3"), (nemesis::Aim{.nodes = {"n3"}, .draw = 6}));  // else both would choose alike
  EXPECT_TRUE(share_of(nodes, "n2").empty());
  const nemesis::Aim cut{.grudge = {{"n1", {"n2", "n3"}}, {"n2", {}}}};
  EXPECT_EQ(share_of(cut, "n1").grudge, (nemesis::Grudge{{"n1", {"n2", "n3"}}}));
  EXPECT_TRUE(share_of(cut, "n2").empty());
  const nemesis::Aim from_clients{.grudge = {{"clients", {"n1", "n2"}}, {"n1", {"clients"}}}};
  EXPECT_EQ(share_of(from_clients, "n1").grudge, (nemesis::Grudge{{"clients", {"n1"}}, {"n1", {"clients"}}}));
  EXPECT_EQ(share_of(from_clients, "n2").grudge, (nemesis::Grudge{{"clients", {"n2"}}}));
  EXPECT_EQ(share_of({.links = from_clients.grudge}, "n2").links, (nemesis::Grudge{{"clients", {"n2"}}}));
}

TEST(EvidenceOfSeveralHosts, IsToldAsOne) {
  const nemesis::Evidence one{.effect = false, .counts = {{"links_cut", 2}, {"damaged_nodes", 1}}, .note = "same"};
  const nemesis::Evidence other{.effect = true, .counts = {{"links_cut", 1}, {"damaged_nodes", 2}}, .note = "same"};
  const nemesis::Evidence all = evidence_as_one({one, other});
  EXPECT_TRUE(all.effect);
  EXPECT_EQ(all.counts, (decltype(all.counts){{"links_cut", 3}, {"damaged_nodes", 2}}));
  EXPECT_EQ(all.note, "same");
  const nemesis::Loss of_one{.node = "n1", .bytes = 7}, of_other{.node = "n2", .bytes = 9};
  EXPECT_EQ(evidence_as_one({{.losses = {of_one}}, {.losses = {of_other}}}).losses, (std::vector{of_one, of_other}));
  EXPECT_EQ(evidence_as_one({}).note, "no node was selected");
}

}  // namespace
}  // namespace ordeal::harness
