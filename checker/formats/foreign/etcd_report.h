// Reads what etcd's robustness tests save of their clients (operations.json), as a history for kv-revisions. Pure; any
// thread.
//
//   {"ClientId":1,"Input":{"Type":"txn",...},"Call":100,"Output":{...,"Revision":2},"Return":200}
//
// A request becomes the operations that it consists of, all at the time of the request, each by a process of its own:
//
//   a read of a range       a get of each key that it shows, and of each that it could have shown
//   a transaction           the branch that was taken; a condition that held is a get at the revision before it
//   a lease is revoked      deletes of the keys that it had
//   what only failed reads, reads of old revisions, grants of leases, defragmentations and compactions say: nothing
//
// etcd gives all changes of a transaction the same revision, but in kv-revisions each change has its own. So after a
// transaction of three changes, every revision is two higher here than in the report.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checker/formats/history_reader.h"
#include "checker/formats/text/cursor.h"
#include "checker/value.h"

namespace ordeal::checker {

struct EtcdChange {
  std::string key;
  Value value = {};  // nil: the key is deleted
  std::int64_t lease = 0;
  std::size_t place = 0;  // among the operations of its transaction
};

struct EtcdRead {
  std::string from, to;  // `to` is the first key after the range; empty: only `from`
  std::size_t place = 0;
  struct Entry {
    std::string key;
    Value value;
    std::int64_t modified = 0;
  };
  std::vector<Entry> entries = {};
  bool is_complete = true;  // false: a limit cut off the answer
};

struct EtcdCondition {
  std::string key;
  std::int64_t modified = 0;  // 0: there is no such key
};

struct EtcdRequest {
  std::int64_t client = 0, called = 0, returned = 0;
  std::int64_t revision = 0;             // in the answer; 0: there is none
  std::string error = {};                // empty: the request was answered
  std::vector<EtcdChange> changes = {};  // without deletes that found nothing
  std::vector<EtcdRead> reads = {};
  std::vector<EtcdCondition> conditions = {};  // conditions that held
  std::int64_t revoked_lease = 0;
};

// Throws FormatError if this is no operation of such a report; `at` is its position in the text.
EtcdRequest etcd_request(const Value& operation, const Cursor& cursor, std::size_t at);

// `requests` must be those of all clients. Throws FormatError if most changes were made by others, because then the
// file is that of a single client.
HistoryFile etcd_history(std::vector<EtcdRequest> requests, const std::string& file_name);

}  // namespace ordeal::checker
