// `ordeal serve`, asked over the loopback as a browser does.

#include <gtest/gtest.h>
#include <signal.h>

#include <boost/asio/ip/tcp.hpp>
#include <chrono>
#include <optional>
#include <sstream>
#include <string>
#include <thread>

#include "harness/cli/testing/ordeal_program.h"

namespace ordeal::harness {
namespace {

class OrdealServes : public OrdealRuns {
 protected:
  void SetUp() override {
    OrdealRuns::SetUp();
    fs::create_directories(folder_ / run_);
    write_all(folder_ / run_ / "plan.yaml", "name: quick\n");
    write_all(folder_ / run_ / "ordeal.log", "<b>verdict</b>\n");
  }

  // Waits until the server says where it listens.
  void start(const Words& flags = {}) {
    server_.emplace(folder_, with({"serve", "--listen", "127.0.0.1:0"}, flags));
    while (server_->running() && !contains(server_->out(), "\n"))
      std::this_thread::sleep_for(std::chrono::milliseconds(5));
    const std::string out = server_->out();
    const std::size_t port = out.rfind(':') + 1;
    ASSERT_TRUE(contains(out, "http://127.0.0.1:")) << server_->err();
    port_ = out.substr(port, out.find('/', port) - port);
  }

  std::string ask(const std::string& request) const {
    boost::asio::ip::tcp::iostream stream("127.0.0.1", port_);
    stream << request << std::flush;
    stream.socket().shutdown(boost::asio::socket_base::shutdown_send);
    std::stringstream answer;
    answer << stream.rdbuf();
    return answer.str();
  }
  std::string get(const std::string& address, const std::string& more = "",
                  const std::string& host = "localhost") const {
    return ask("GET " + address + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n" + more + "\r\n");
  }

  const std::string run_ = "store/quick/20261224T090000Z-7";
  std::optional<Ordeal> server_;
  std::string port_;
};

TEST_F(OrdealServes, ItsStoreToWhoeverReads) {
  start();
  EXPECT_TRUE(contains(get("/"), "Recent runs"));
  const std::string log = get("/" + run_ + "/ordeal.log");
  EXPECT_TRUE(contains(log, "text/plain; charset=utf-8")) << log;
  EXPECT_TRUE(contains(log, "X-Content-Type-Options: nosniff")) << log;
  EXPECT_TRUE(log.ends_with("\r\n\r\n<b>verdict</b>\n")) << log;
  const std::string archive = get("/archive/quick/20261224T090000Z-7.tar.gz");
  EXPECT_TRUE(contains(archive, "Transfer-Encoding: chunked")) << archive;
  EXPECT_TRUE(archive.ends_with("\r\n0\r\n\r\n"));

  const std::string head = ask("HEAD / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n");
  EXPECT_TRUE(head.starts_with("HTTP/1.1 200") && head.ends_with("\r\n\r\n")) << head;
  const std::string two = ask("GET /now HTTP/1.1\r\nHost: localhost\r\n\r\nGET /x HTTP/1.1\r\nHost: localhost\r\n\r\n");
  EXPECT_TRUE(contains(two, "200 OK") && contains(two, "404 Not Found")) << "on one connection";
}

TEST_F(OrdealServes, NobodyElse) {
  start();
  EXPECT_TRUE(get("/", "", "rebound.example.org").starts_with("HTTP/1.1 403"));
  EXPECT_TRUE(get("/store/../../etc/passwd").starts_with("HTTP/1.1 400"));
  EXPECT_TRUE(get("/", "X: " + std::string(20'000, 'x') + "\r\n").starts_with("HTTP/1.1 400"));
  EXPECT_TRUE(ask("what?\r\n\r\n").starts_with("HTTP/1.1 400"));
  const std::string post = ask("POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 3\r\n\r\nabc");
  EXPECT_TRUE(post.starts_with("HTTP/1.1 405") && contains(post, "Allow: GET, HEAD")) << post;
  EXPECT_TRUE(get("/").starts_with("HTTP/1.1 200")) << "and goes on";
}

TEST_F(OrdealServes, ItsRefusalAlsoToWhoeverIsStillSending) {
  start();
  const std::string plenty(16 << 20, 'x');  // more than the kernel's buffers take
  EXPECT_TRUE(get("/", "X: " + plenty + "\r\n").starts_with("HTTP/1.1 400"));
  const std::string post = "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000000\r\n\r\n";
  EXPECT_TRUE(ask(post + plenty).starts_with("HTTP/1.1 405"));
}

TEST_F(OrdealServes, WhoeverHasItsToken) {
  const std::string token = "a-token-of-my-own";
  start({"--token", token});
  EXPECT_TRUE(get("/now").starts_with("HTTP/1.1 403"));
  const std::string first = get("/runs?plan=x&token=" + token, "", "tester.example.org");
  EXPECT_TRUE(contains(first, "Location: /runs?plan=x\r\n")) << first;
  const std::string cookie = "ordeal-" + port_ + "=" + token;
  EXPECT_TRUE(contains(first, "Set-Cookie: " + cookie + "; Path=/; HttpOnly; SameSite=Lax\r\n")) << first;
  EXPECT_TRUE(get("/now", "Cookie: " + cookie + "\r\n").starts_with("HTTP/1.1 200"));
}

TEST_F(OrdealServes, UntilASignal) {
  for (const int signal : {SIGINT, SIGTERM}) {
    start();
    ::kill(server_->pid(), signal);
    EXPECT_EQ(server_->wait().exit_code, 0);
  }
}

TEST_F(OrdealServes, NothingWhenItsFlagsCannotBeUsed) {
  start();
  const std::pair<Words, std::string> cases[] = {
      {{"--listen", "8610"}, "such as 127.0.0.1:8610"},
      {{"--listen", "127.0.0.1:" + port_},
       "Address already in use; specify an address of this machine and a free port"},
      {{"--store", "nowhere"}, "--store nowhere: not a readable directory"},
      {{"--token", "guess"}, "--token: expected at least 16 characters"},
  };
  for (const auto& [flags, said] : cases) {
    const Finished finished = ordeal(with({"serve"}, flags));
    EXPECT_EQ(finished.exit_code, 254) << said;
    EXPECT_TRUE(contains(finished.err, said)) << finished.err;
  }
}

}  // namespace
}  // namespace ordeal::harness
