// What a server does with connections that are not those of a peer.

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <spdlog/sinks/ostream_sink.h>
#include <spdlog/spdlog.h>

#include <array>
#include <boost/asio/write.hpp>
#include <sstream>

#include "target-raftd/net/frame.h"
#include "target-raftd/net/greeting.h"
#include "target-raftd/net/testing/network.h"

namespace raftd::net {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;

// Collects what this process logs while this object exists.
class CapturedLog {
 public:
  CapturedLog() : before_(spdlog::default_logger()) {
    spdlog::set_default_logger(
        std::make_shared<spdlog::logger>("captured", std::make_shared<spdlog::sinks::ostream_sink_st>(text_)));
  }
  ~CapturedLog() { spdlog::set_default_logger(before_); }
  CapturedLog(const CapturedLog&) = delete;
  CapturedLog& operator=(const CapturedLog&) = delete;

  // The number of lines that contain `part`.
  int count(const std::string& part) const {
    std::istringstream lines(text_.str());
    int found = 0;
    for (std::string line; std::getline(lines, line);) found += line.find(part) == std::string::npos ? 0 : 1;
    return found;
  }

 private:
  std::shared_ptr<spdlog::logger> before_;
  std::ostringstream text_;
};

std::string framed(const std::vector<Frame>& frames) {
  std::string out;
  for (const Frame& frame : frames) encode(frame, out);
  return out;
}

// Connects to server 1, sends these bytes, and waits until the connection is closed. Returns the answer.
std::string say_as_stranger(Network& network, const std::string& bytes) {
  tcp::socket stranger(network.loop);
  stranger.connect({asio::ip::make_address("127.0.0.1"), network.addresses[1].port});
  asio::write(stranger, asio::buffer(bytes));
  std::string reported;
  std::array<char, 4096> piece;
  bool closed = false;
  std::function<void(boost::system::error_code, std::size_t)> read = [&](boost::system::error_code error,
                                                                         std::size_t size) {
    reported.append(piece.data(), size);
    closed = error.failed();
    if (!closed) stranger.async_read_some(asio::buffer(piece), read);
  };
  stranger.async_read_some(asio::buffer(piece), read);
  EXPECT_TRUE(network.run_until([&] { return closed; }));
  return reported;
}

TEST(Peers, StrangersAreClosedWithAReasonAndHarmNothing) {
  const Hello good = make_hello("test", 7, 2, 1);
  const raft::Message message = raft::RequestVote{.term = 99, .last_log = {}};
  Hello other_version = good;
  other_version.version = protocol_version + 1;
  const Hello itself = make_hello("test", 7, 1, 1);
  struct Case {
    std::string bytes;
    std::string logged;
  };
  const std::vector<Case> cases = {
      {"GET / HTTP/1.1\r\nHost: x\r\n\r\n", "a frame of 542393671 bytes exceeds the limit of 16777216"},
      {std::string("\x01\0\0\0\0\0\0\0\x02", 9), "a frame with a wrong checksum"},
      {framed({message}), "the peer's first frame was not Hello"},
      {framed({other_version, message}),
       fmt::format("it speaks protocol version {}, this server {}; run the same raftd everywhere",
                   other_version.version, protocol_version)},
      {framed({make_hello("prod", 7, 2, 1), message}),
       "it belongs to a cluster of another name: \"prod\", not \"test\""},
      {framed({make_hello("test", 8, 2, 1), message}), "it belongs to incarnation 8 of the cluster, this server to 7"},
      {framed({make_hello("test", 7, 2, 3), message}), "it wants to reach server 3, this is server 1"},
      {framed({itself, message}), "the peer claims the invalid ID 1 (this is server 1)"},
      {framed({good}) + "GET / HTTP/1.1\r\n\r\n", "a frame of 542393671 bytes exceeds the limit of 16777216"},
      {framed({good, make_hello("test", 7, 3, 1), message}), "the peer changed its ID"},
      {framed({good, Pong{}, message}), "an unexpected frame"},
      {framed({good, ForwardReply{.id = 1, .outcome = Refusal::timeout}}), "an unexpected frame"},
      {"", "nothing received for 1500 ms"},
  };
  for (const Case& one : cases) {
    SCOPED_TRACE(one.logged);
    Network network(2);
    network.incarnations[1] = network.incarnations[2] = 7;
    network.start(1);
    const CapturedLog log;
    const std::string reported = say_as_stranger(network, one.bytes);
    EXPECT_EQ(log.count("refused a connection from 127.0.0.1"), 1);
    EXPECT_EQ(log.count(one.logged), 1);
    EXPECT_THAT(network.received[1], ::testing::IsEmpty());
    FrameReader reader;
    reader.add(reported);
    const auto hello = reader.next();
    const bool greeted = one.bytes.find("RAFTDNET") != std::string::npos;
    EXPECT_EQ(hello.has_value(), greeted) << "who says Hello is answered, so that its operator learns why";
    network.start(2);
    ASSERT_TRUE(network.until_connected(2, 1));
    network.peers[2]->send(vote(1, 5));
    ASSERT_TRUE(network.run_until([&] { return network.received[1].size() == 1; })) << "the real peer is served";
  }
}

TEST(Peers, AServerThatIsRefusedSaysWhyOnceHoweverOftenItTries) {
  Network network(2);
  network.cluster_names[2] = "prod";
  network.start(2);
  const CapturedLog log;
  network.start(1);
  // Each of the two servers tries again every 250 ms, but logs at most one refusal a second.
  ASSERT_TRUE(network.run_until([&] { return log.count("refused a connection from") >= 4; }));
  const std::string why = "it belongs to a cluster of another name: \"prod\", not \"test\"; check --cluster-name";
  EXPECT_EQ(log.count("no connection to server 2 at " + to_string(network.addresses[2]) + ": " + why), 1);
  EXPECT_EQ(log.count("no connection to server 2"), 1);
  EXPECT_FALSE(network.peers[1]->connected(2));
}

}  // namespace
}  // namespace raftd::net
