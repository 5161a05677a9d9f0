#include "harness/run/executor/scheduler.h"

#include <condition_variable>
#include <mutex>
#include <thread>
#include <utility>

namespace ordeal::harness {
namespace {

class ThreadTask final : public Scheduler::Task {
 public:
  explicit ThreadTask(std::function<Scheduler::Time()> work) : work_(std::move(work)) {}

  void wake() override {
    const std::lock_guard lock(mutex_);
    woken_ = true;
    changed_.notify_all();
  }

  std::exception_ptr failure() const override {
    const std::lock_guard lock(mutex_);
    return failure_;
  }

 private:
  void run(const std::stop_token& stop) try {
    while (!stop.stop_requested()) {
      const Scheduler::Time next = work_();
      std::unique_lock lock(mutex_);
      changed_.wait_until(lock, stop, next, [this] { return std::exchange(woken_, false); });
    }
  } catch (...) {
    const std::lock_guard lock(mutex_);
    failure_ = std::current_exception();
  }

  const std::function<Scheduler::Time()> work_;
  mutable std::mutex mutex_;  // guards the next three
  std::condition_variable_any changed_;
  bool woken_ = false;
  std::exception_ptr failure_;
  std::jthread thread_{[this](const std::stop_token& stop) { run(stop); }};
};

class RealTime final : public Scheduler {
 public:
  Time now() const override { return std::chrono::steady_clock::now(); }
  void sleep(std::chrono::nanoseconds duration) override { std::this_thread::sleep_for(duration); }
  std::unique_ptr<Task> start(std::function<Time()> work) override {
    return std::make_unique<ThreadTask>(std::move(work));
  }
};

}  // namespace

Scheduler& real_time() {
  static RealTime scheduler;
  return scheduler;
}

}  // namespace ordeal::harness
