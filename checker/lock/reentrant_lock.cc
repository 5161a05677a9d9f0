#include "checker/lock/reentrant_lock.h"

#include <fmt/format.h>

#include <map>
#include <stdexcept>
#include <utility>

#include "checker/history.h"
#include "checker/linearizable.h"
#include "checker/models/mutex.h"

namespace ordeal::checker {
namespace {

class ReentrantLock final : public ObjectCheck {
 public:
  void begin_with(const Value& initial) override {
    if (initial.is_nil() || initial == Value("free")) return;
    throw std::invalid_argument(
        fmt::format("the initial value of a reentrant-mutex is {}; it must be free", to_string(initial)));
  }

  void observe(const Event& event) override {
    if (event.process == nemesis_process) return;
    const auto acquires = acquires_lock(event.f);
    if (!acquires) {
      throw MalformedHistory(
          event.index,
          fmt::format(
              "the model reentrant-mutex does not support the operation \"{}\"; it supports acquire and release",
              event.f));
    }
    int& depth = depths_[{event.key, event.process}];
    // The outermost acquire counts from its acknowledgement on, the outermost release from its call on.
    const bool inner = *acquires ? depth > 0 : depth > 1;
    if (!inner) outer_.push_back(event);
    if (event.type == EventType::ok) depth += *acquires ? 1 : depth > 0 ? -1 : 0;
  }

  void keep_to(const LinearizableOptions& limits) override {
    options_.time_limit = limits.time_limit;
    options_.memory_limit = limits.memory_limit;
    options_.elapsed = limits.elapsed;
    options_.cancelled = limits.cancelled;
  }

  Finding finding(const History&) const override { return check_linearizable(outer_, options_).finding; }

  std::size_t bytes() const override { return outer_.size() * sizeof(Event); }
  std::string initially() const override { return "free"; }

 private:
  std::map<std::pair<std::optional<std::string>, Process>, int> depths_;  // how often a process holds a lock
  History outer_;
  LinearizableOptions options_{.model = ModelName::mutex};
};

}  // namespace

std::unique_ptr<ObjectCheck> reentrant_lock_judge() {
  return std::make_unique<ReentrantLock>();
}

}  // namespace ordeal::checker
