#include "harness/verdict/online_check.h"

#include <sys/resource.h>

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <map>
#include <mutex>
#include <thread>
#include <utility>

#include "checker/pipeline/online_checks.h"
#include "harness/record/history/history_source.h"
#include "harness/verdict/run_checks.h"
#include "simulator/guest/guest.h"

namespace ordeal::harness {

struct OnlineCheck::State {
  // Keys by the number of events that had been recorded when they retired.
  using RetiredKeys = std::multimap<std::uint64_t, std::string>;

  State(const Recorder& written_by, const OnlineOptions& options)
      : recorder(written_by),
        history(recorder.file()),
        checks(history_checks(options.checks, options.promised, options.audit), with_clock(options.linearizable),
               options.most_events) {}

  const Recorder& recorder;
  std::thread thread;

  // Only the thread changes these.
  std::int64_t clock_readings = 0;
  RunHistory history;
  checker::OnlineChecks checks;
  std::uint64_t read = 0;  // events
  RetiredKeys retired;

  std::mutex mutex;  // guards everything below
  std::condition_variable wake;
  std::atomic<bool> stopping = false;  // a search reads it without the mutex
  bool looking = false;
  RetiredKeys newly_retired;
  std::size_t checked = 0;
  std::optional<checker::Finding> violation;
  std::exception_ptr failure;

  checker::LinearizableOptions with_clock(checker::LinearizableOptions options) {
    options.elapsed = [began = std::chrono::steady_clock::now()] { return std::chrono::steady_clock::now() - began; };
    // Computation takes no virtual time, so there the limit counts how often the search looks at the clock.
    if (simulator::guest::is_active)
      options.elapsed = [this] { return ++clock_readings * std::chrono::microseconds(200); };
    options.cancelled = [this] { return stopping.load(); };
    return options;
  }

  // Returns whether more events may be waiting.
  bool check_batch() {
    constexpr std::uint64_t batch = 2048;
    const std::uint64_t end = read + batch;
    for (; read < end && !stopping; ++read) {
      const std::optional<checker::Event> event = history.events.next_complete();
      if (!event) break;
      checks.observe(*event);
    }
    for (auto key = retired.begin(); key != retired.end() && key->first <= read; key = retired.erase(key)) {
      checks.retire(key->second);
    }
    const std::optional<checker::Finding>& found = checks.violation();
    const std::lock_guard lock(mutex);
    checked = checks.checked();
    if (!violation) violation = found;
    return read == end;
  }

  // Returns false when the thread must stop.
  bool await_work(bool is_behind) {
    std::unique_lock lock(mutex);
    wake.wait(lock, [&] { return stopping || looking || is_behind; });
    looking = false;
    retired.merge(newly_retired);
    return !stopping;
  }

  void run() {
    setpriority(PRIO_PROCESS, 0, 10);  // on Linux only for this thread: the clients come first
    try {
      for (bool is_behind = false; await_work(is_behind);) is_behind = check_batch();
    } catch (...) {
      const std::lock_guard lock(mutex);
      failure = std::current_exception();
    }
  }
};

OnlineOptions online_options(const Plan& plan, const Target& target) {
  OnlineOptions options{.checks = plan.checks, .linearizable = {}, .promised = promised_in(plan, target)};
  options.audit = audit_options(plan, target);
  options.linearizable.time_limit = std::chrono::seconds(5);
  options.linearizable.memory_limit = plan.check_memory_limit / 4;
  return options;
}

OnlineCheck::OnlineCheck(const Recorder& recorder, const OnlineOptions& options)
    : state_(std::make_unique<State>(recorder, options)) {
  state_->thread = std::thread([state = state_.get()] { state->run(); });
}

OnlineCheck::~OnlineCheck() {
  {
    const std::lock_guard lock(state_->mutex);
    state_->stopping = true;
  }
  state_->wake.notify_all();
  state_->thread.join();
}

void OnlineCheck::look(std::vector<std::string> retired_keys) {
  const std::uint64_t events = state_->recorder.events();
  {
    const std::lock_guard lock(state_->mutex);
    state_->looking = true;
    for (std::string& key : retired_keys) state_->newly_retired.emplace(events, std::move(key));
  }
  state_->wake.notify_all();
}

bool OnlineCheck::judges_operations() const {
  return state_->checks.checks_operations();
}

std::size_t OnlineCheck::checked() const {
  const std::lock_guard lock(state_->mutex);
  return state_->checked;
}

std::optional<checker::Finding> OnlineCheck::violation() const {
  const std::lock_guard lock(state_->mutex);
  return state_->violation;
}

std::exception_ptr OnlineCheck::failure() const {
  const std::lock_guard lock(state_->mutex);
  return state_->failure;
}

}  // namespace ordeal::harness
