// Time and concurrency, as far as the executor needs them. Any thread.

#pragma once

#include <chrono>
#include <exception>
#include <functional>
#include <memory>

namespace ordeal::harness {

class Scheduler {
 public:
  using Time = std::chrono::steady_clock::time_point;
  static constexpr Time never = Time::max();

  // Work that runs in the background until this object is destroyed.
  class Task {
   public:
    virtual ~Task() = default;                       // waits for a call that is in progress
    virtual void wake() = 0;                         // has the work called again soon
    virtual std::exception_ptr failure() const = 0;  // what the work threw, which ended the task
  };

  virtual ~Scheduler() = default;
  virtual Time now() const = 0;
  virtual void sleep(std::chrono::nanoseconds duration) = 0;
  // Calls `work` soon, and then again at the time that it returns.
  virtual std::unique_ptr<Task> start(std::function<Time()> work) = 0;
};

// The machine's clock, with one thread per task.
Scheduler& real_time();

}  // namespace ordeal::harness
