// A client asks one node to do operations, one at a time, and tells honestly how each ended. Must be used only by the
// thread that runs its io_context.
//
// Targets that need another protocol get a kind of client of their own (spec/target/client_spec.h).

#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checker/event.h"
#include "harness/record/results/exchange.h"
#include "harness/spec/target/target.h"
#include "workloads/generator.h"

namespace boost::asio {
class io_context;
}

namespace ordeal::harness {

class Pipelines;
using workloads::Outcome;

// The error of a fail because another node leads.
inline constexpr const char* not_leader = "not-leader";

// What a response to a read reports beside the value. 0: the key is absent, or the protocol has no such number.
struct Revisions {
  std::int64_t created = 0, modified = 0, version = 0;  // of the key
  std::int64_t store = 0;
};

struct KeyRange {
  std::map<std::string, std::pair<checker::Value, Revisions>> keys{};
  std::int64_t revision = 0;  // of the store
};

class Client {
 public:
  virtual ~Client() = default;

  // Connecting, sending and receiving together take at most `timeout`. For an operation that is made of several
  // requests, that applies to each of them, and an increment that was not answered is sent again; all of it takes at
  // most five times `timeout`. No byte is sent before the first resumption, and none is received after the return.
  // Whatever the target or the network do is reported as an Outcome, never as an exception. `operation` must live until
  // the return.
  virtual boost::asio::awaitable<Outcome> invoke(const workloads::Operation& operation,
                                                 std::chrono::nanoseconds timeout) = 0;

  // The node to which the last request was sent. Empty: the client's own node.
  virtual std::string asked_last() const { return ""; }

  // After a fail `not_leader`: what the node said about the leader, in its own words. Empty: nothing.
  virtual std::string leader_hint() const { return ""; }

  // Announces that the next operation follows a redirect, whose leader_hint() was `hint`.
  virtual void redirected_by(const std::string& /*hint*/) {}

  // After a successful read.
  virtual Revisions revisions() const { return {}; }
  // Reads these keys with one request, which may return others too if the whole state is small. nullopt: the protocol
  // has no such request, or it has failed. `keys` must live until the return.
  virtual boost::asio::awaitable<std::optional<KeyRange>> read_many(const std::vector<std::string>& /*keys*/,
                                                                    bool /*is_state_small*/,
                                                                    std::chrono::nanoseconds /*timeout*/) {
    co_return std::nullopt;
  }
};

// Receives each request when it ends, including redirects and retries. The text is neither escaped nor redacted.
using RequestTrace = std::function<void(Exchange)>;

struct ClientOptions {
  ClientSpec client{};
  std::string node{};                      // its name, for adapters
  std::string address;                     // "10.77.0.1:8100", "[::1]:8100": an address, not a name
  std::string read_mode = "linearizable";  // passed on unchanged
  std::uint64_t value_bytes = 0;           // written numbers are padded with zeros to this length
  std::vector<std::string> retry_at = {};  // other nodes to which a request may be repeated, if that is safe
  // Changes are sent in sessions with this name, which makes repeating them safe; empty: no sessions. Only for raftd's
  // client.
  std::string session = {};
  bool session_per_request = false;           // every change opens a new session
  RequestTrace trace = {};                    // may be empty
  std::shared_ptr<Pipelines> pipelines = {};  // nullptr: a connection carries one request at a time
};

// Connects only for the first operation. If the target speaks no protocol that is built in, requests follow what nodes
// say about the leader (redirected_client.h). Throws std::invalid_argument if the address is invalid.
std::unique_ptr<Client> make_client(const ClientOptions& options, boost::asio::io_context& io);

// For results that are stored or shown, since a broken server may return any of its memory as a value.
void redact_result(const workloads::Operation& operation, Outcome& outcome);

}  // namespace ordeal::harness
