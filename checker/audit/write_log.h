// Knows when each value of a register can have been its current one. Pure; one thread at a time.
//
// The idea: a value can be current from the invocation of its write until the first acknowledgement of a write that
// began after that one had completed. Values form one state only if these windows share a moment:
//
//   x:  write 1 |--|        write 3 |--|                      x = 1 may be current from 0 s to 5 s
//   y:               write 2 |--|           write 4 |--|      y = 4 may be current from 6 s on
//               0 s                    5 s          6 s       so x = 1, y = 4 has lost a write that is not in a suffix
//
// A value that was written several times gets one window that covers them all, so no correct state is rejected.

#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "checker/event.h"
#include "checker/evidence.h"

namespace ordeal::checker {

class WriteLog {
 public:
  using Time = std::chrono::nanoseconds;

  struct Write {
    Value value{};
    Time invoked = Time::min(), acknowledged = Time::max();
    OperationPlace place{};  // nowhere: the key's initial state
  };

  struct Window {
    Time from = Time::max();
    OperationPlace place{};  // of the value's last write
    Write next{};            // the first that certainly replaces the value; never acknowledged: there is none
    int writes = 0;          // of this value

    Time until() const { return next.acknowledged; }
  };

  // How to treat a write that was not acknowledged.
  enum class Unacknowledged : std::uint8_t {
    ordered,   // one that failed stores nothing, and an indeterminate one nothing before it began
    unordered  // a log may hold entries that were never committed, and that a later leader has replaced
  };

  // A write or cas, or any other operation, after which the key is no longer followed. Ignores reads.
  void observe(const Event& event);
  void abandon(const std::string& key) { keys_[key].is_abandoned = true; }
  // From `time` on the key holds this value, and no earlier write can take effect any more.
  void reset(const std::string& key, const Value& value, Time time);
  // Bounds the memory. A forgotten value then has a window from the beginning until the last forgotten replacement.
  void forget_replaced_before(Time time);

  bool follows(const std::string& key) const { return keys_.contains(key) && !keys_.at(key).is_abandoned; }
  const std::vector<std::string>& keys() const { return written_; }  // that may have been written, the oldest first
  std::vector<std::string> followed_keys() const;                    // also those with only failed or open writes
  std::uint64_t writes() const { return writes_; }
  // The key must be followed. nullopt: no write can have stored the value.
  std::optional<Window> window_of(const std::string& key, const Value& value,
                                  Unacknowledged others = Unacknowledged::ordered) const;
  bool is_current(const std::string& key, const Value& value, Time since) const;  // quicker than window_of()
  // Whether no write of the key has been in flight, or can still take effect, since that time.
  bool is_settled(const std::string& key, Time since) const;

 private:
  struct Entry {
    Write write;
    Write next{};
    Process process = 0;
    bool is_open = false, has_failed = false;
  };
  struct Key {
    std::vector<Entry> entries{{.write = {.acknowledged = Time::min()}}};  // in the order of their invocations
    std::size_t first_current = 0;     // no earlier entry is acknowledged and not yet replaced
    std::optional<Write> forgotten{};  // the last write that has replaced a forgotten one
    int unsettled = 0;
    Time last_activity = Time::min();
    bool was_written = false, is_abandoned = false;
  };

  static void acknowledge(Key& key, Entry& entry, Time time);

  std::unordered_map<std::string, Key> keys_;
  std::vector<std::string> written_;
  std::uint64_t writes_ = 0;
};

}  // namespace ordeal::checker
