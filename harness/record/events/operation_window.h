// Collects the operations around a moment of a history, to be looked at one by one. One thread.

#pragma once

#include <chrono>
#include <cstddef>
#include <deque>
#include <map>
#include <utility>

#include "checker/event.h"

namespace ordeal::harness {

// Takes a history event by event, and keeps about `most` operations that returned closest to the moment, up to half of
// them after it. Of a short history it keeps all.
class OperationWindow {
 public:
  explicit OperationWindow(std::chrono::nanoseconds moment, std::size_t most = 3'000) : moment_(moment), most_(most) {}

  void observe(const checker::Event& event);
  checker::History events() const;  // their calls and returns, in the order of the history

 private:
  std::chrono::nanoseconds moment_;
  std::size_t most_, later_ = 0;
  std::map<checker::Process, checker::Event> open_;                 // calls
  std::deque<std::pair<checker::Event, checker::Event>> returned_;  // calls with their returns
};

}  // namespace ordeal::harness
