// What the clients of etcd's robustness tests recorded: requests with their responses, and watches.
// Plain values; any thread.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::checker::etcd {

using Revision = std::int64_t;

// The state of one key.
struct Entry {
  std::string key = {};
  std::optional<std::string> value = {};  // nullopt: the key is absent
  Revision modified = 0;
  std::int64_t version = 0;  // older reports record 0
  std::int64_t lease = 0;    // responses do not include it
};

struct Access {
  enum class Kind : std::uint8_t { range, put, remove };
  Kind kind = Kind::range;
  std::string key = {};
  std::string end = {};  // the first key after a range; empty: only `key`; "\0": no end
  std::int64_t limit = 0;
  bool keys_only = false;
  std::string value = {};
  std::int64_t lease = 0;
  bool operator==(const Access&) const = default;
};

struct AccessResult {
  std::vector<Entry> entries = {};
  std::int64_t count = 0;  // keys in the range, regardless of the limit; or deleted keys
};

// Compares the key's version if `version` is positive, and otherwise its modification revision.
struct Condition {
  std::string key = {};
  Revision modified = 0;
  std::int64_t version = 0;
  bool operator==(const Condition&) const = default;
};

// A range is stored like a transaction with one access.
struct Command {
  enum class Kind : std::uint8_t { range, txn, grant, revoke, defragment, compact };
  Kind kind = Kind::range;
  std::vector<Condition> conditions = {};
  std::vector<Access> on_success = {}, on_failure = {};
  Revision revision = 0;   // to compact, or to read at; a read at 0 reads the current revision
  std::int64_t lease = 0;  // to grant or revoke
  bool operator==(const Command&) const = default;
};

struct Request {
  enum class Outcome : std::uint8_t { ok, indeterminate, compacted, future_revision };
  std::int64_t client = 0, called = 0, returned = 0;
  Command command = {};
  Outcome outcome = Outcome::ok;
  std::string error = {};
  Revision revision = 0;  // the store's revision after the request; 0: the response has none
  bool conditions_failed = false;
  std::vector<AccessResult> results = {};  // if the outcome is ok, one for each access of branch()

  const std::vector<Access>& branch() const { return conditions_failed ? command.on_failure : command.on_success; }
};

struct WatchEvent {
  Entry entry = {};                    // a delete has a revision too
  std::optional<bool> creates = {};    // nullopt: the report does not record this
  std::optional<Entry> previous = {};  // etcd may omit it after a compaction
};

struct WatchResponse {
  std::vector<WatchEvent> events = {};
  Revision progress = 0;  // 0: this is not a progress notification
};

struct Watch {
  std::string place = {};  // "client-2/watch.json:1"
  std::string key = {};
  bool is_prefix = false;
  Revision from = 0;  // 0: the time when the watch was created
  std::vector<WatchResponse> responses = {};

  bool covers(const std::string& other) const { return is_prefix ? other.starts_with(key) : other == key; }
};

struct Report {
  std::vector<Request> requests = {};
  std::vector<Watch> watches = {};
  bool lacks_requests = false;  // some could not be read, and they might explain any violation
};

// Whether a recorded entry agrees with the store's.
bool agrees(const Entry& recorded, const Entry& stored);

// For messages.
std::string describe(const Entry& entry);
std::string describe(const Request& request);

}  // namespace ordeal::checker::etcd
