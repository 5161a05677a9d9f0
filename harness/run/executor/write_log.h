// Decides whether the values of some registers are a state that their writes have passed through. Pure, apart from its
// lock; any thread.
//
// The idea: a value can be current from the invocation of its write until the first acknowledgement of a write that
// began after that one had completed. The values form one state only if these windows share a moment:
//
//   x:  write 1 |--|        write 3 |--|                      x = 1 may be current from 0 s to 5 s
//   y:               write 2 |--|           write 4 |--|      y = 4 may be current from 6 s on
//               0 s                    5 s          6 s       so x = 1, y = 4 has lost a write that is not in a suffix
//
// A value that was written several times gets one window that covers them all, so no correct state is rejected.

#pragma once

#include <chrono>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "checker/event.h"

namespace ordeal::harness {

using RegisterValues = std::map<std::string, checker::Value>;

class WriteLog {
 public:
  using Time = std::chrono::nanoseconds;

  // When the state was taken.
  struct Source {
    Time from = Time::min(), to = Time::max();
    std::string from_words{}, to_words{};  // follow "before" and "after": "the backup began"
    // A log may hold entries that were never committed, and that a later leader has replaced.
    bool has_uncommitted_writes = false;
  };

  void observe(const checker::Event& event);  // ignores all but writes and cas operations

  // Why no moment of the source has these values, as a sentence; nullopt: some moment may.
  std::optional<std::string> contradiction(const RegisterValues& values, const Source& source) const;
  // The moment before which these values cannot all have been current.
  Time earliest_moment(const RegisterValues& values) const;

 private:
  struct Write {
    checker::Value value{};
    Time invoked = Time::min(), acknowledged = Time::max();
    bool has_failed = false;
  };
  struct Window {
    Time from = Time::max();
    Write next{};  // the first that certainly replaces the value; never acknowledged: there is none
  };

  std::optional<Window> window_of(const std::string& key, const checker::Value& value, const Source& source) const;

  mutable std::mutex mutex_;
  std::map<std::string, std::vector<Write>> writes_;
  std::map<checker::Process, std::size_t> open_;  // the position among the writes of its key
};

}  // namespace ordeal::harness
