#include "harness/run/executor/write_log.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::harness {
namespace {

std::string moment_text(WriteLog::Time time) {
  return fmt::format("{:.3f} s", std::chrono::duration<double>(time).count());
}

}  // namespace

void WriteLog::observe(const checker::Event& event) {
  using enum checker::EventType;
  if (!event.key || (event.f != "write" && event.f != "cas")) return;
  const std::lock_guard lock(mutex_);
  std::vector<Write>& writes = writes_[*event.key];
  if (event.type == invoke) {
    open_[event.process] = writes.size();
    writes.push_back({event.f == "cas" ? event.value.get_if<checker::List>()->back() : event.value, event.time});
    return;
  }
  Write& write = writes.at(open_.extract(event.process).mapped());
  if (event.type == ok) write.acknowledged = event.time;
  write.has_failed = event.type == fail;
}

// nullopt: no write can have stored the value. The caller must hold the lock.
std::optional<WriteLog::Window> WriteLog::window_of(const std::string& key, const checker::Value& value,
                                                    const Source& source) const {
  static const std::vector<Write> none;
  const std::vector<Write>& writes = writes_.contains(key) ? writes_.at(key) : none;
  Window window{.from = value.is_nil() ? Time::min() : Time::max()};
  Time completed = Time::min();
  for (const Write& write : writes) {
    if (write.value != value || (write.has_failed && !source.has_uncommitted_writes)) continue;
    const bool is_unordered = source.has_uncommitted_writes && write.acknowledged == Time::max();
    window.from = std::min(window.from, is_unordered ? Time::min() : write.invoked);
    completed = std::max(completed, write.acknowledged);
  }
  if (window.from == Time::max()) return std::nullopt;
  for (const Write& write : writes) {
    if (write.invoked > completed && write.acknowledged < window.next.acknowledged) window.next = write;
  }
  return window;
}

std::optional<std::string> WriteLog::contradiction(const RegisterValues& values, const Source& source) const {
  const std::lock_guard lock(mutex_);
  Time from = Time::min(), until = Time::max();
  std::string newest, outdated;
  for (const auto& [key, value] : values) {
    const std::string holds = fmt::format("key {} holds {:.100}", key, to_string(value));
    const std::optional<Window> window = window_of(key, value, source);
    if (!window) return fmt::format("unexpected value: {}, which no write can have stored", holds);
    if (window->from > from) {
      from = window->from;
      newest = fmt::format("{}, whose write began at {}", holds, moment_text(from));
    }
    if (window->next.acknowledged < until) {
      until = window->next.acknowledged;
      outdated = fmt::format("{}, although the later write of {} was acknowledged at {}", holds,
                             to_string(window->next.value), moment_text(until));
    }
  }
  if (until < source.from)
    return fmt::format("lost write: {}, before {} at {}", outdated, source.from_words, moment_text(source.from));
  if (from > source.to) return fmt::format("{}, after {} at {}", newest, source.to_words, moment_text(source.to));
  if (from > until) return fmt::format("the lost writes are not a suffix: {}, yet {}", outdated, newest);
  return std::nullopt;
}

WriteLog::Time WriteLog::earliest_moment(const RegisterValues& values) const {
  const std::lock_guard lock(mutex_);
  Time moment = Time::min();
  for (const auto& [key, value] : values) {
    if (const std::optional<Window> window = window_of(key, value, {})) moment = std::max(moment, window->from);
  }
  return moment;
}

}  // namespace ordeal::harness
