// The HTTP contract of raftd (README.md) as pure functions: requests to typed calls, answers to responses. Any thread.

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "target-raftd/kv/store.h"
#include "target-raftd/raft/raft.h"

namespace raftd::daemon {

inline constexpr std::size_t max_key_bytes = 512;
inline constexpr std::size_t max_value_bytes = std::size_t{1} << 20;
inline constexpr std::size_t max_session_bytes = 128;
inline constexpr std::size_t max_address_bytes = 256;
inline constexpr std::size_t max_txn_parts = 128;                    // compares and operations of a transaction
inline constexpr std::size_t max_body_bytes = std::size_t{3} << 20;  // two values in JSON, with some escapes

struct HttpRequest {
  std::string method;
  std::string target;
  std::optional<std::string> session;  // headers
  std::optional<std::string> serial;
  std::string body;
};

struct HttpResponse {
  unsigned status = 200;
  std::string body;
  std::string_view content_type = "application/json";
  std::string_view code = {};  // of an error, as in the body

  // For an answer whose end is not known yet: it continues with pieces after the body. Whoever sends it asks for a
  // piece by passing a `Take`, which is called later, never within the call; and asks for the next one when the client
  // has taken this one. An empty piece is the end. nullptr: the body is the whole answer.
  using Take = std::function<void(std::string piece)>;
  using Pieces = std::function<void(Take)>;
  std::shared_ptr<const Pieces> pieces = nullptr;

  bool operator==(const HttpResponse&) const = default;
};

enum class ReadLevel : std::uint8_t { linearizable, lease, follower, local };

struct ReadCall {
  std::string key;
  ReadLevel level = ReadLevel::linearizable;
};
struct LocalReadsCall {
  std::set<std::string> keys;
};
struct WatchCall {
  std::optional<std::uint64_t> from;  // tell all changes after this revision; nullopt: after the newest one
};
struct WriteCall {
  kv::Command command;
};
struct ChangeCall {
  raft::MembershipChange change;
};
struct TransferCall {
  raft::NodeId to = 0;
};
struct StatusCall {};
struct MetricsCall {};

// An HttpResponse means that the request is refused with this answer.
using Call = std::variant<ReadCall, LocalReadsCall, WatchCall, WriteCall, ChangeCall, TransferCall, StatusCall,
                          MetricsCall, HttpResponse>;
Call parse_call(const HttpRequest& request);

// The requests that operators need even if clients occupy all connections: /status, /metrics, /members and /leader.
bool is_for_operators(const HttpRequest& request);

// The name under which metrics count the call: "read_lease", "put", "cas", "members"; "other" for a refused one.
std::string_view route_of(const Call& call);

// Why the cluster has given no answer.
enum class Failure : std::uint8_t {
  no_leader,     // no leader is known or reachable, or it has just ceased to lead; nothing was proposed
  handing_over,  // the leadership is being transferred; nothing was proposed
  superseded,    // another leader's entry replaced this write
  overloaded,    // too many requests are under way; nothing was proposed
  removed,       // this server no longer belongs to the cluster; nothing was proposed
  read_timeout,  // a read has no effect, so this is definite
  read_behind,   // as above: the read was confirmed, but this server has not applied enough yet
  // Nobody knows whether the write happened or will happen: there was no answer in time, or a snapshot from another
  // server covers its index, which contains the state but not the outcome of a single write.
  write_timeout,
};

HttpResponse answer(const ReadCall& call, const std::optional<kv::Value>& value);
// Calls `read` for each key, until the values are too large for one answer.
HttpResponse answer(const LocalReadsCall& call,
                    const std::function<std::optional<kv::Value>(const std::string&)>& read);
HttpResponse answer(const kv::Result& result);
HttpResponse answer_compacted(std::uint64_t compacted);  // for a watch that begins before that revision
HttpResponse answer(Failure failure);

// A change of membership, or a transfer, that was refused. `leader` is the server that this one takes for the leader.
HttpResponse answer(raft::ChangeRefusal refusal, std::optional<raft::NodeId> leader);
HttpResponse answer(raft::TransferRefusal refusal, std::optional<raft::NodeId> leader);

// The answer to a transfer that began; `leader` leads now. nullopt: `to` did not take over in time.
HttpResponse answer_transfer(raft::NodeId to, std::optional<raft::NodeId> leader, raft::Term term);

// Any other refusal; always definite.
HttpResponse refuse(unsigned status, std::string_view code, std::string_view message);

struct StatusReport {
  raft::Status raft;
  raft::Index applied_index = 0;
  std::uint64_t state_hash = 0;  // of the state at applied_index
  std::size_t keys = 0;
  std::size_t sessions = 0;
  std::string cluster_name;
  std::uint64_t incarnation = 0;  // 0: not known yet
  raft::Index configuration_index = 0;
  struct Member {
    raft::NodeId id = 0;
    std::string address;
    bool voter = false;
    bool connected = false;
  };
  std::vector<Member> members;
};
HttpResponse answer(const StatusReport& report);

struct ClientConnections {
  std::size_t open = 0;
  std::size_t most = 0;           // without those that are kept for operators
  std::uint64_t refused = 0;      // because all were in use
  std::uint64_t closed_idle = 0;  // to make room
};

std::string_view to_string(raft::Role role);

}  // namespace raftd::daemon
