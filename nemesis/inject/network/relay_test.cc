#include "nemesis/inject/network/relay.h"

#include <gtest/gtest.h>
#include <poll.h>
#include <sys/socket.h>

#include <thread>

#include "nemesis/inject/network/ipv4_packet.h"
#include "nemesis/inject/network/socket_name.h"
#include "os/descriptor.h"

namespace ordeal::nemesis {
namespace {

// A connection from n1 to n2.
class RelayedConnection : public ::testing::Test {
 protected:
  static constexpr const char *n1 = "127.0.77.1", *n2 = "127.0.77.2";

  RelayedConnection() {
    SocketName name({ipv4_number(n2), 0}, AF_INET);
    socklen_t size = name.size();
    EXPECT_EQ(::bind(server_.get(), name.get(), size), 0);
    ::listen(server_.get(), 1);
    ::getsockname(server_.get(), static_cast<sockaddr*>(name.storage()), &size);
    port_ = name.address()->port;
  }

  int dial() { return relay_.connect(client_.get(), ipv4_number(n1), ipv4_number(n2), port_); }
  os::Descriptor accepted() const { return os::Descriptor(::accept(server_.get(), nullptr, nullptr)); }
  static bool is_readable(int descriptor, std::chrono::milliseconds within = std::chrono::milliseconds(0)) {
    return os::await_ready(descriptor, POLLIN, std::chrono::steady_clock::now() + within);
  }
  void await_drops(const RuleSet& rules, std::int64_t count) {
    while (at_n2_->dropped(rules)[n1] < count) std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  // Sends one segment, and returns its number in the queue.
  std::uint32_t queued(PacketQueue& queue, const std::string& text, std::vector<std::uint8_t>* packet = nullptr) {
    client_.write_all(text);
    std::uint32_t number = 0;
    while (number == 0 && is_readable(queue.descriptor(), std::chrono::minutes(1))) {
      queue.receive([&](std::uint32_t received, PacketQueue::Packet bytes) {
        number = received;
        if (packet != nullptr) packet->assign(bytes.begin(), bytes.end());
      });
    }
    return number;
  }

  Relay relay_{{n1, n2}};
  std::unique_ptr<Firewall> at_n2_ = relay_.firewall(Relay::handle_of(1));
  const RuleSet cut_{.matches = {{n1}}}, impair_{.action = RuleSet::Action::impair, .matches = {{n1}}};
  os::Descriptor server_{::socket(AF_INET, SOCK_STREAM, 0)}, client_{::socket(AF_INET, SOCK_STREAM, 0)};
  std::uint16_t port_ = 0;
};

TEST_F(RelayedConnection, CarriesMoreThanItsWindowAndThenTheEnd) {
  ASSERT_EQ(dial(), 0);
  std::string sent;
  for (int number = 0; sent.size() < 12 << 20; ++number) sent += std::to_string(number);
  const std::jthread writer([&] {
    client_.write_all(sent);
    ::shutdown(client_.get(), SHUT_WR);
  });
  EXPECT_TRUE(accepted().read_rest() == sent);
}

TEST_F(RelayedConnection, IsRefusedIfNobodyListens) {
  server_.close();
  EXPECT_EQ(dial(), ECONNREFUSED);
}

TEST_F(RelayedConnection, DeliversNothingAcrossAPartitionAndEverythingAfterIt) {
  ASSERT_EQ(dial(), 0);
  const os::Descriptor peer = accepted();
  at_n2_->add(cut_);
  client_.write_all("held");
  client_.close();
  await_drops(cut_, 2);
  EXPECT_FALSE(is_readable(peer.get()));
  at_n2_->remove(cut_);
  EXPECT_EQ(peer.read_rest(), "held");
}

TEST_F(RelayedConnection, TimesOutDuringAPartitionAndSucceedsAfterIt) {
  at_n2_->add(cut_);
  EXPECT_EQ(dial(), ETIMEDOUT);
  EXPECT_EQ(at_n2_->dropped(cut_)[n1], 1);
  EXPECT_FALSE(is_readable(server_.get()));
  at_n2_->remove(cut_);
  ASSERT_EQ(dial(), 0);
  client_.write_all("late");
  client_.close();
  EXPECT_EQ(accepted().read_rest(), "late");
}

TEST_F(RelayedConnection, KeepsTheOrderWhateverTheQueueDoes) {
  ASSERT_EQ(dial(), 0);
  const os::Descriptor peer = accepted();
  const std::unique_ptr<PacketQueue> queue = relay_.queue(Relay::handle_of(1), node_queue);
  at_n2_->add(impair_);
  const std::uint32_t first = queued(*queue, "a"), second = queued(*queue, "b");
  at_n2_->remove(impair_);
  queue->accept(second, {});
  EXPECT_FALSE(is_readable(peer.get(), std::chrono::milliseconds(50)));
  queue->drop(first);
  client_.close();
  EXPECT_EQ(peer.read_rest(), "ab");
}

TEST_F(RelayedConnection, IsResetAtBothEndsByAPacketFault) {
  ASSERT_EQ(dial(), 0);
  const os::Descriptor peer = accepted();
  const std::unique_ptr<PacketQueue> queue = relay_.queue(Relay::handle_of(1), node_queue);
  at_n2_->add(impair_);
  std::vector<std::uint8_t> packet;
  const std::uint32_t number = queued(*queue, "a", &packet);
  const std::vector<std::uint8_t> reset = reset_for_receiver(packet, view_of(packet).value());
  EXPECT_FALSE(queue->send(reset));
  queue->accept(number, reset);
  for (const int end : {peer.get(), client_.get()}) {
    char byte = 0;
    EXPECT_EQ(::read(end, &byte, 1), -1);
    EXPECT_EQ(errno, ECONNRESET);
  }
}

}  // namespace
}  // namespace ordeal::nemesis
