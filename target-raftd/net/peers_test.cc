#include "target-raftd/net/peers.h"

#include <gmock/gmock.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <vector>

#include "target-raftd/net/frame.h"
#include "target-raftd/net/listen.h"
#include "target-raftd/net/testing/network.h"

namespace raftd::net {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;

TEST(Peers, MessagesArriveInOrderWithTheirSender) {
  Network network(3);
  network.start_all();
  ASSERT_TRUE(network.run_until([&] { return network.peers[1]->connected(2) && network.peers[3]->connected(2); }));
  for (raft::Term term = 1; term <= 100; ++term) network.peers[1]->send(vote(2, term));
  ASSERT_TRUE(network.run_until([&] { return network.received[2].size() == 100; }));
  network.peers[3]->send(vote(2, 7));
  ASSERT_TRUE(network.run_until([&] { return network.received[2].size() == 101; }));
  for (raft::Term term = 1; term <= 100; ++term) EXPECT_EQ(network.received[2][term - 1], vote(1, term));
  EXPECT_EQ(network.received[2].back(), vote(3, 7));
}

TEST(Peers, AServerThatIsNotKnownIsAnsweredOverItsOwnConnection) {
  Network network(3);
  network.start(1);
  network.start(2);
  network.peers[1]->set_addresses({{1, network.addresses[1]}, {3, network.addresses[3]}});
  ASSERT_TRUE(network.run_until([&] { return network.peers[2]->connected(1) && !network.peers[1]->connected(2); }));
  network.peers[2]->send(vote(1, 5));
  ASSERT_TRUE(network.run_until([&] { return !network.received[1].empty(); }));
  network.peers[1]->send(vote(2, 6));
  ASSERT_TRUE(network.run_until([&] { return !network.received[2].empty(); }));
  EXPECT_EQ(network.received[2].front(), vote(1, 6));
  EXPECT_TRUE(network.peers[2]->connected(1));

  network.peers[2].reset();
  network.start(2);
  ASSERT_TRUE(network.until_connected(2, 1));
  network.peers[1]->send(vote(2, 7));
  ASSERT_TRUE(network.run_until([&] { return network.received[2].size() == 2; })) << "over the newest one";
}

TEST(Peers, AForwardedWriteIsAnswered) {
  Network network(2);
  network.start_all();
  ASSERT_TRUE(network.until_connected(1, 2));
  std::optional<Outcome> answer;
  ASSERT_TRUE(network.peers[1]->forward(2, "write", [&](std::optional<Outcome> outcome) { answer = outcome; }));
  ASSERT_TRUE(network.run_until([&] { return !network.replies[2].empty(); }));
  EXPECT_THAT(network.commands[2], ::testing::ElementsAre("write"));
  const std::string result = "result";
  network.replies[2].front()(result);
  ASSERT_TRUE(network.run_until([&] { return answer.has_value(); }));
  EXPECT_EQ(answer, Outcome(result));
}

TEST(Peers, AForwardWithoutAConnectionIsCertainlyNotSent) {
  Network network(2);
  network.start(1);
  EXPECT_FALSE(network.peers[1]->forward(2, "write", [](std::optional<Outcome>) { FAIL(); }));
}

TEST(Peers, AForwardWhoseConnectionBreaksHasAnUnknownFate) {
  Network network(2);
  network.start_all();
  ASSERT_TRUE(network.until_connected(1, 2));
  int lost = 0;
  network.peers[1]->forward(2, "write", [&](std::optional<Outcome> outcome) { lost += outcome ? 0 : 1; });
  ASSERT_TRUE(network.run_until([&] { return !network.replies[2].empty(); }));
  network.peers[2].reset();
  ASSERT_TRUE(network.run_until([&] { return lost == 1; }));
  network.replies[2].front()(Refusal::not_leader);  // Too late, and harmless.

  network.start(2);
  ASSERT_TRUE(network.until_connected(1, 2)) << "and the link comes back";
  network.peers[1]->send(vote(2, 1));
  ASSERT_TRUE(network.run_until([&] { return !network.received[2].empty(); }));
  EXPECT_EQ(network.commands[2].size(), 1U) << "a forward is never sent again";
}

TEST(Peers, AServerThatLostItsFolderIsToldSoAndNothingThatItSaysArrives) {
  Network network(2);
  network.incarnations = {{1, 7}, {2, 7}};
  network.start_all();
  ASSERT_TRUE(network.run_until([&] { return network.met[1].contains(2) && network.met[2].contains(1); }));
  network.peers[2].reset();
  network.incarnations[2] = 0;
  network.start(2);
  ASSERT_TRUE(network.run_until([&] { return network.lost_folder.contains(2); }));
  EXPECT_EQ(network.lost_folder[2], std::pair(raft::NodeId{1}, std::uint64_t{7}));
  network.peers[2]->send(vote(1, 5));
  network.peers[1]->send(vote(2, 5));
  network.peers[2]->set_incarnation(7);  // as if its operator had started it in spite of the refusal
  ASSERT_TRUE(network.run_until([&] { return network.peers[1]->connected(2) && network.peers[2]->connected(1); }));
  network.peers[2]->send(vote(1, 6));
  ASSERT_TRUE(network.run_until([&] { return !network.received[1].empty(); }));
  EXPECT_EQ(network.received[1].front(), vote(2, 6));
  EXPECT_TRUE(network.received[2].empty());
}

// Behaves like a server that is paused or cut off: TCP connects, but nothing is ever read or answered.
struct DeafServer {
  DeafServer(asio::io_context& loop, const Address& address) : acceptor(listen(loop.get_executor(), address)) {
    accept();
  }
  void accept() {
    acceptor.async_accept([this](boost::system::error_code error, tcp::socket socket) {
      if (error) return;
      sockets.push_back(std::move(socket));
      accept();
    });
  }
  tcp::acceptor acceptor;
  std::vector<tcp::socket> sockets;
};

TEST(Peers, ASilentConnectionIsTakenForDeadAndDialledAnew) {
  Network network(2);
  DeafServer deaf(network.loop, network.addresses[2]);
  network.start(1);
  ASSERT_TRUE(network.run_until([&] { return deaf.sockets.size() >= 2; }));
  EXPECT_FALSE(network.peers[1]->connected(2));
}

TEST(Peers, MoreThanTheQueueHoldsIsDroppedAndTheRestArrivesInOrder) {
  Network network(2);
  network.start_all();
  ASSERT_TRUE(network.until_connected(1, 2));
  raft::AppendEntries big;
  big.entries.push_back(
      {.term = 1, .index = 1, .kind = raft::EntryKind::command, .command = std::string(1 << 18, 'x')});
  constexpr raft::Term sent = 400;  // 100 MiB of messages, without running the loop in between
  for (big.term = 1; big.term <= sent; ++big.term) network.peers[1]->send({.peer = 2, .message = big});
  const auto last_term = [&] {
    return network.received[2].empty() ? 0 : std::get<raft::AppendEntries>(network.received[2].back().message).term;
  };
  raft::Term next = sent;
  ASSERT_TRUE(network.run_until([&] {
    big.term = ++next;
    big.entries.clear();
    network.peers[1]->send({.peer = 2, .message = big});
    return last_term() > sent;
  }));
  EXPECT_LT(network.received[2].size(), sent);
  raft::Term before = 0;
  for (const raft::Envelope& envelope : network.received[2]) {
    const raft::Term term = std::get<raft::AppendEntries>(envelope.message).term;
    EXPECT_LT(before, term);
    before = term;
  }
}

TEST(Peers, ServersOfDifferentIncarnationsPartWhenTheSecondLearnsItsOwn) {
  Network network(2);
  network.incarnations[1] = 7;
  network.start_all();
  const auto connected = [&] { return network.peers[1]->connected(2) && network.peers[2]->connected(1); };
  ASSERT_TRUE(network.run_until(connected));
  network.peers[2]->set_incarnation(8);
  ASSERT_TRUE(network.run_until([&] { return !network.peers[1]->connected(2) && !network.peers[2]->connected(1); }));
  network.peers[2]->set_incarnation(7);
  ASSERT_TRUE(network.run_until(connected));
}

TEST(Peers, AnAddedServerIsDialledAndARemovedOneIsDropped) {
  Network network(2);
  network.start(2);
  const auto all = network.addresses;
  network.addresses.erase(2);
  network.start(1);
  ASSERT_TRUE(network.until_connected(2, 1)) << "a stranger of the same cluster";
  EXPECT_FALSE(network.peers[1]->connected(2));
  network.peers[1]->set_addresses(all);
  ASSERT_TRUE(network.until_connected(1, 2));
  network.peers[1]->send(vote(2, 1));
  ASSERT_TRUE(network.run_until([&] { return network.received[2].size() == 1; }));
  EXPECT_EQ(network.peers[1]->counters().at(2).messages_out, 1U);
  int lost = 0;
  network.peers[1]->forward(2, "write", [&](std::optional<Outcome> outcome) { lost += outcome ? 0 : 1; });
  network.peers[1]->set_addresses({});
  ASSERT_TRUE(network.run_until([&] { return lost == 1; }));
  EXPECT_FALSE(network.peers[1]->connected(2));
}

TEST(Peers, AServerThatMovedIsReachedAtItsNewAddressOnly) {
  Network network(2);
  network.start_all();
  ASSERT_TRUE(network.until_connected(1, 2));
  int lost = 0;
  network.peers[1]->forward(2, "write", [&](std::optional<Outcome> outcome) { lost += outcome ? 0 : 1; });
  DeafServer new_place(network.loop, {"127.0.0.1", free_port()});
  auto addresses = network.addresses;
  addresses[2].port = new_place.acceptor.local_endpoint().port();
  network.peers[1]->set_addresses(addresses);
  ASSERT_TRUE(network.run_until([&] { return lost == 1 && !new_place.sockets.empty(); }));
  EXPECT_FALSE(network.peers[1]->connected(2)) << "although server 2 still listens at its old address";
  EXPECT_EQ(network.peers[1]->counters().at(2).messages_out, 1U) << "the counters are of the server, not the address";

  network.peers[1]->set_addresses(network.addresses);
  ASSERT_TRUE(network.until_connected(1, 2));
  network.peers[1]->set_addresses(network.addresses);
  EXPECT_TRUE(network.peers[1]->connected(2)) << "the same address again disturbs nothing";
}

TEST(Peers, CountersCountMessagesBytesReconnectsAndWhatIsDropped) {
  Network network(2);
  network.start(1);
  network.peers[1]->send(vote(2, 1));
  EXPECT_EQ(network.peers[1]->counters().at(2).dropped, 1U) << "nobody listens there yet";
  network.start(2);
  const auto connected = [&] { return network.peers[1]->connected(2) && network.peers[2]->connected(1); };
  ASSERT_TRUE(network.run_until(connected));
  const PeerCounters out_before = network.peers[1]->counters().at(2);
  for (raft::Term term = 1; term <= 10; ++term) network.peers[1]->send(vote(2, term));
  ASSERT_TRUE(network.run_until([&] { return network.received[2].size() == 10; }));

  std::string one_vote;
  encode(vote(2, 1).message, one_vote);
  const std::uint64_t ten_votes = 10 * one_vote.size();
  const PeerCounters out = network.peers[1]->counters().at(2);
  EXPECT_EQ(out.messages_out, 10U);
  EXPECT_GE(out.bytes_out - out_before.bytes_out, ten_votes);  // Pings are counted as well
  EXPECT_EQ(out.dropped, 1U);
  EXPECT_EQ(out.reconnects, 0U);
  const PeerCounters in = network.peers[2]->counters().at(1);
  EXPECT_EQ(in.messages_in, 10U);
  EXPECT_GE(in.bytes_in, ten_votes);

  network.peers[2].reset();
  ASSERT_TRUE(network.run_until([&] { return !network.peers[1]->connected(2); }));
  network.start(2);
  ASSERT_TRUE(network.run_until(connected));
  EXPECT_EQ(network.peers[1]->counters().at(2).reconnects, 1U);
}

TEST(Peers, APortInUseNamesTheAddressAndTheCure) {
  Network network(2);
  network.start(1);
  const std::string message = "cannot listen on " + to_string(network.addresses[1]) +
                              ": Address already in use; stop the program that listens there (ss -ltnp shows it), or "
                              "choose another port";
  EXPECT_THAT([&] { network.start(1); }, ::testing::ThrowsMessage<std::runtime_error>(::testing::StrEq(message)));
}

}  // namespace
}  // namespace raftd::net
