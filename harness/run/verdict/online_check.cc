#include "harness/run/verdict/online_check.h"

#include <fmt/format.h>
#include <spdlog/spdlog.h>
#include <sys/resource.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <iterator>
#include <memory>
#include <mutex>
#include <thread>
#include <unordered_map>
#include <utility>

#include "checker/streaming/register_stream.h"
#include "harness/run/load/reply_check.h"
#include "harness/run/record/history_tail.h"
#include "harness/run/verdict/run_checks.h"
#include "workloads/register.h"

namespace ordeal::harness {

// Judges one key event by event. Each key has a vocabulary of its own, which is deleted with it; a common one would
// keep every key of a run that lasts for days.
struct KeyStream {
  explicit KeyStream(const checker::LinearizableOptions& options) : stream(vocabulary, options) {}

  checker::Vocabulary vocabulary;
  checker::RegisterStream stream;
};

// Registers that promise less than linearizability are judged by a check of that kind, too.
std::vector<IncrementalCheck> incremental_checks_in(const OnlineOptions& options) {
  std::vector<IncrementalCheck> reported = incremental_checks(options.checks, options.promised);
  if (!options.promised.registers.empty() && searched_check(options.checks))
    reported.push_back(check_of_promises(options.promised.registers));
  return reported;
}

struct OnlineCheck::State {
  State(const Recorder& written_by, OnlineOptions given)
      : recorder(written_by),
        options(given.linearizable),
        most_events(given.most_events),
        promises(given.promised.registers),
        reported(incremental_checks_in(given)),
        by_key(promises.empty() ? searched_check(given.checks) : std::nullopt),
        reported_operations(std::ranges::any_of(
            // These two check events of the harness, not operations.
            reported,
            [](const IncrementalCheck& check) {
              return check.name() != "status" && check.name() != ReplyCheck::name;
            })),
        tail(recorder.file()) {
    if (by_key) options.model = by_key->model;
    is_register = options.model == checker::ModelName::register_ || options.model == checker::ModelName::cas_register;
  }

  struct Key {
    std::unique_ptr<KeyStream> stream;  // nullptr once it cannot decide the key, or has found a violation
    bool violated = false;
    checker::History events;
    bool too_long = false;                    // there were too many events to keep them
    std::size_t operations = 0, counted = 0;  // how many returned, and how many of these count as judged
  };
  struct Retired {
    std::string key;
    std::uint64_t events = 0;  // how many events had been recorded by then; all events of the key are among them
  };

  const Recorder& recorder;
  checker::LinearizableOptions options;
  const std::size_t most_events;
  const std::vector<std::string> promises;
  std::vector<IncrementalCheck> reported;  // used only by the thread
  const std::optional<SearchedCheck> by_key;
  const bool reported_operations;
  std::thread thread;

  // These are used only by the thread.
  bool key_check_failed = false;
  bool is_register = false;  // the stream can judge nothing else
  HistoryTail tail;
  std::uint64_t read = 0;  // number of events
  std::unordered_map<std::string, Key> open_keys;
  std::size_t held = 0;  // number of events in open_keys
  std::deque<Retired> retired;

  mutable std::mutex mutex;  // guards everything below
  std::condition_variable wake;
  bool stopping = false;
  bool looking = false;
  std::vector<Retired> newly_retired;
  std::size_t checked = 0;
  std::optional<checker::Finding> violation;
  std::exception_ptr failure;

  bool must_stop() const {
    const std::lock_guard lock(mutex);
    return stopping;
  }

  // Takes the next piece of the file: sorts the events by key and judges them one by one.
  void take(const checker::History& events) {
    std::size_t operations = 0;
    for (const checker::Event& event : events) {
      ++read;
      for (IncrementalCheck& check : reported) check.observe(event);
      if (event.process == checker::nemesis_process) continue;
      if (by_key && event.key && judges(by_key->name, event)) {
        with_keys([&] { operations += follow(event); });
      } else if (reported_operations && event.type != checker::EventType::invoke) {
        ++operations;
      }
    }
    for (IncrementalCheck& check : reported) check.look_back_when_due();
    const std::lock_guard lock(mutex);
    checked += operations;
    for (const IncrementalCheck& check : reported) {
      if (violation) return;
      violation = check.violation();
      // The finding at the end stands under the name of the promise.
      if (violation && violation->check == workloads::RegisterSpec::check) violation->check = shown_promise(promises);
    }
  }

  // If the check of keys itself fails, the other checks go on. The judge at the end tries again, and reports it.
  void with_keys(const auto& work) {
    if (key_check_failed) return;
    try {
      work();
    } catch (const std::exception& error) {
      spdlog::error("internal error in the online {} check: {}", by_key->name, error.what());
      key_check_failed = true;
      open_keys.clear();
      held = 0;
    }
  }

  // Returns how many operations were judged with this event.
  std::size_t follow(const checker::Event& event) {
    const auto [found, is_new] = open_keys.try_emplace(*event.key);
    Key& key = found->second;
    if (is_new && is_register) key.stream = std::make_unique<KeyStream>(options);
    if (key.violated) return event.type != checker::EventType::invoke ? 1 : 0;
    hold(key, event);
    if (event.type != checker::EventType::invoke) ++key.operations;
    if (!key.stream) return 0;
    key.stream->stream.add(compact(event, key.stream->vocabulary));
    if (key.stream->stream.violation_count() > 0) {
      const std::uint64_t at = key.stream->stream.violations().front().event;
      key.violated = true;
      key.stream.reset();
      tell(key, event, at);
      release(key);
    } else if (key.stream->stream.undecided_count() > 0) {
      key.stream.reset();  // the key will be searched once it has retired
      return 0;
    }
    const std::size_t judged = event.type != checker::EventType::invoke ? 1 : 0;
    key.counted += judged;
    return judged;
  }

  // Reports the violation at once. The later search over the key's events finds the same, with a full explanation.
  void tell(const Key& key, const checker::Event& event, std::uint64_t at) {
    checker::Finding finding{.check = by_key->name,
                             .verdict = checker::Verdict::invalid,
                             .summary = fmt::format("not linearizable: key {}, at event {}", *event.key, at)};
    if (!key.too_long) {
      checker::Finding searched = search(key.events);
      if (searched.verdict == checker::Verdict::invalid) finding = std::move(searched);
    }
    const std::lock_guard lock(mutex);
    if (!violation) violation = std::move(finding);
  }

  checker::Finding search(const checker::History& events) {
    const auto began = std::chrono::steady_clock::now();
    options.elapsed = [began] { return std::chrono::steady_clock::now() - began; };
    checker::Finding finding = checker::check_linearizable(events, options).finding;
    finding.check = by_key->name;
    return finding;
  }

  void hold(Key& key, const checker::Event& event) {
    if (key.too_long) return;
    key.events.push_back(event);
    if (++held > most_events) give_up_the_longest();
  }

  void release(Key& key) {
    held -= key.events.size();
    key.events = {};
  }

  void give_up_the_longest() {
    const auto longest = std::max_element(open_keys.begin(), open_keys.end(), [](const auto& a, const auto& b) {
      return a.second.events.size() < b.second.events.size();
    });
    release(longest->second);
    longest->second.too_long = true;
  }

  // Judges the retired keys of which all events have been read.
  void judge_retired() {
    {
      const std::lock_guard lock(mutex);
      std::ranges::move(newly_retired, std::back_inserter(retired));
      newly_retired.clear();
    }
    while (!retired.empty() && retired.front().events <= read && !must_stop()) {
      with_keys([&] { judge(retired.front().key); });
      retired.pop_front();
    }
  }

  void judge(const std::string& name) {
    const auto found = open_keys.find(name);
    if (found == open_keys.end()) return;
    Key key = std::move(found->second);
    open_keys.erase(found);
    const bool undecided = !key.stream && !key.violated && !key.too_long;
    const checker::History events = std::move(key.events);
    held -= events.size();
    if (!undecided) return;
    checker::Finding finding = search(events);
    const std::lock_guard lock(mutex);
    checked += key.operations - key.counted;
    if (finding.verdict == checker::Verdict::invalid && !violation) violation = std::move(finding);
  }

  void read_on() {
    while (!must_stop()) {
      const checker::History& events = tail.next();
      if (events.empty()) break;
      take(events);
      judge_retired();
    }
    judge_retired();
  }

  void run() {
    setpriority(PRIO_PROCESS, 0, 10);  // on Linux only for this thread: the clients come first
    for (;;) {
      {
        std::unique_lock lock(mutex);
        wake.wait(lock, [this] { return stopping || looking; });
        if (stopping) return;
        looking = false;
      }
      read_on();
    }
  }

  // Keeps an exception in `failure`, since a thread has no caller that could catch it.
  void run_until_failure() {
    try {
      run();
    } catch (...) {
      const std::lock_guard lock(mutex);
      failure = std::current_exception();
    }
  }
};

OnlineOptions online_options(const Plan& plan, const Target& target) {
  OnlineOptions options{.checks = plan.checks, .linearizable = {}, .promised = promised_in(plan, target)};
  options.linearizable.time_limit = std::chrono::seconds(5);
  options.linearizable.memory_limit = plan.check_memory_limit / 4;
  return options;
}

OnlineCheck::OnlineCheck(const Recorder& recorder, OnlineOptions options)
    : state_(std::make_unique<State>(recorder, std::move(options))) {
  state_->thread = std::thread([state = state_.get()] { state->run_until_failure(); });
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
    for (std::string& key : retired_keys) state_->newly_retired.push_back({.key = std::move(key), .events = events});
  }
  state_->wake.notify_all();
}

bool OnlineCheck::judges_operations() const {
  return state_->by_key || state_->reported_operations;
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
