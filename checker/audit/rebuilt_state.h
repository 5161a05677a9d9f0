// Decides whether the keys of a restored or recovered cluster are a state that its source can have held. Pure; any
// thread.

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checker/audit/events.h"
#include "checker/audit/write_log.h"

namespace ordeal::checker {

// When the state was taken.
struct StateSource {
  WriteLog::Time from = WriteLog::Time::min(), to = WriteLog::Time::max();
  std::string from_words{}, to_words{};  // follow "before" and "after": "the backup began"
  WriteLog::Unacknowledged others = WriteLog::Unacknowledged::ordered;
  bool is_atomic = true;  // false: each key may be from another moment in between
};

struct WrongState {
  std::string sentence;
  std::vector<std::string> keys;       // whose values prove it; the wrong one last
  std::vector<OperationPlace> writes;  // likewise
  bool is_unknown_value = false;       // and not one of another moment
};

// Why no moment of the source has these values; nullopt: some moment may. Ignores keys that the log does not follow.
std::optional<WrongState> wrong_state(const WriteLog& log, const std::vector<KeyState>& keys,
                                      const StateSource& source);

std::string moment_words(WriteLog::Time time);  // "1.250 s"

}  // namespace ordeal::checker
