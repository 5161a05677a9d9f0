// Reads the operations on append-only logs, in ordeal's notation or in that of Jepsen and Maelstrom. Pure; any thread.
//
//            ordeal (the event has the key)        Jepsen
//   send     7 -> [offset, 7]                      [[:send k 7]] -> [[:send k [offset 7]]]
//   poll     {"from": 3} -> [[offset, 7], ...]     [[:poll]] -> [[:poll {k [[offset 7] ...]}]]

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checker/event.h"

namespace ordeal::checker {

struct LogRecord {
  std::optional<std::int64_t> offset;  // always set in a poll
  const Value* value;                  // points into the event
};

struct LogAccess {
  bool is_send;
  std::string key;
  std::vector<LogRecord> records;
};

// What a `send` or `poll` event shows, in order. Throws MalformedHistory.
std::vector<LogAccess> log_accesses(const Event& event);

bool is_log_transaction(const Value& value);  // a list of Jepsen's sends and polls

}  // namespace ordeal::checker
