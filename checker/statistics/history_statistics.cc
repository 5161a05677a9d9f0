#include "checker/statistics/history_statistics.h"

namespace ordeal::checker {
namespace {

constexpr std::size_t low_process_limit = 4096;

}  // namespace

std::size_t HistoryStatistics::function_number(const std::string& f) {
  const auto [found, is_new] = functions_.try_emplace(f, counts_.size());
  if (is_new) counts_.emplace_back();
  return found->second;
}

inline HistoryStatistics::Invocation& HistoryStatistics::invocation_of(Process process) {
  const auto number = static_cast<std::size_t>(process);
  if (number >= low_process_limit) return high_processes_[process];
  if (number >= low_processes_.size()) low_processes_.resize(number + 1);
  return low_processes_[number];
}

void HistoryStatistics::count_error(std::string_view error) {
  constexpr std::size_t most_errors = 100'000;  // messages may all differ, and memory must not grow with the history
  const auto found = errors_.find(error);
  ++(found != errors_.end() ? found->second : errors_[std::string(errors_.size() < most_errors ? error : "other")]);
}

[[gnu::always_inline]] inline void HistoryStatistics::count(Process process, EventType type, Stamp stamp,
                                                            std::size_t function, std::string_view error) {
  if (!last_) stall_.last_ok = stamp.time;
  last_ = stamp.time;
  if (stamp.time != Time(0)) {
    if (stamp.time < latest_.time && !inversion_) inversion_ = Inversion{latest_.index, stamp.index};
    latest_ = stamp;
  }
  Invocation& call = invocation_of(process);
  if (type == EventType::invoke || !call.is_open) ++counts_[function][static_cast<std::size_t>(EventType::invoke)];
  if (type == EventType::invoke) {
    call = {.own = stamp, .function = function, .is_open = true};
    return;
  }
  ++counts_[call.is_open ? call.function : function][static_cast<std::size_t>(type)];
  if (type == EventType::ok) {
    stall_.ok(std::max(stamp.time, stall_.last_ok));
    if (call.is_open) latencies_.add(stamp.time - call.own.time);
  } else if (!error.empty()) {
    count_error(error);
  }
  call.is_open = false;
  if (static_cast<std::size_t>(process) >= low_process_limit) high_processes_.erase(process);
}

std::optional<HistoryStatistics::Time> HistoryStatistics::observe(const Event& event) {
  ++events_;
  if (event.process == nemesis_process) {
    if (event.value.find("phase") != nullptr) fault_events_.push_back(event);
    return std::nullopt;
  }
  const Invocation before = invocation_of(event.process);
  count(event.process, event.type, {event.index, event.time}, function_number(event.f), event.error);
  return before.is_open ? std::optional(before.own.time) : std::nullopt;
}

void HistoryStatistics::observe(const CompactEvent& event, const Vocabulary& vocabulary, Time time,
                                std::string_view error) {
  ++events_;
  while (event.f >= function_of_verb_.size()) {
    function_of_verb_.push_back(function_number(vocabulary.verb_name(static_cast<Verb>(function_of_verb_.size()))));
  }
  count(event.process, event.type, {event.index, time}, function_of_verb_[event.f], error);
}

std::map<std::string, HistoryStatistics::Outcomes> HistoryStatistics::outcomes() const {
  std::map<std::string, Outcomes> all;
  for (const auto& [f, number] : functions_) {
    const auto [total, ok, fail, info] = counts_[number];
    if (total > 0) all[f] = {.ok = ok, .fail = fail, .info = total - ok - fail};
  }
  return all;
}

std::vector<HistoryStatistics::Time> HistoryStatistics::open_invocations() const {
  std::vector<Time> times;
  for (const Invocation& call : low_processes_) {
    if (call.is_open) times.push_back(call.own.time);
  }
  for (const auto& [process, call] : high_processes_) times.push_back(call.own.time);
  return times;
}

}  // namespace ordeal::checker
