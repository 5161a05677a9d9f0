#include "harness/record/events/recorder.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cassert>
#include <cerrno>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <system_error>
#include <unordered_map>
#include <utility>

#include "checker/formats/json/json_lines.h"
#include "checker/streaming/retired_processes.h"
#include "harness/record/events/exchange_log.h"
#include "harness/record/redaction/secrets.h"
#include "os/descriptor.h"

namespace ordeal::harness {
namespace {

using checker::Event;
using checker::EventType;
using checker::Process;

[[noreturn]] void refuse_history(int error, const std::filesystem::path& file, const std::string& what) {
  throw std::system_error(error, std::generic_category(), fmt::format("history {}: {}", file.string(), what));
}

os::Descriptor open_history(const std::filesystem::path& file) {
  os::Descriptor descriptor(open(file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644));
  if (!descriptor.is_open())
    refuse_history(errno, file, "cannot be created; check that its directory exists and is writable");
  struct stat status{};
  if (fstat(descriptor.get(), &status) == 0 && status.st_size == 0) return descriptor;
  refuse_history(EEXIST, file, "already contains events from another run; use a new run directory");
}

}  // namespace

// A process is busy between its call and its return, and is retired after an info.
struct Recorder::State {
  struct Call {
    std::string f;
    std::optional<std::string> key;
  };

  explicit State(const std::filesystem::path& path) : file(path), descriptor(open_history(path)) {}

  void check_contract(const Event& event) const;
  void follow(const Event& event);
  void write_line(const std::string& line);

  const std::filesystem::path file;
  const std::chrono::steady_clock::time_point began = std::chrono::steady_clock::now();
  const os::Descriptor descriptor;
  ExchangeLog exchanges;

  mutable std::mutex mutex;  // guards everything below, and the order of the file
  std::uint64_t events = 0;
  std::map<const void*, std::function<void(const Event&)>> listeners;
  std::unordered_map<Process, Call> open_calls;  // of the busy processes
  checker::RetiredProcesses retired;
  off_t size = 0;       // number of bytes in the file that form complete lines
  int write_error = 0;  // once a write has failed, nothing more is written, to leave no gap
};

void Recorder::State::check_contract(const Event& event) const {
  if (event.process == checker::nemesis_process) {
    assert(event.type == EventType::info);
    return;
  }
  assert(event.process >= 0);
  assert(!retired.contains(event.process));  // its last operation may still take effect
  auto call = open_calls.find(event.process);
  if (event.type == EventType::invoke) {
    assert(call == open_calls.end());  // one operation at a time
    return;
  }
  assert(call != open_calls.end());  // a return needs a call
  assert(call->second.f == event.f && call->second.key == event.key);
}

void Recorder::State::follow(const Event& event) {
  if (event.process == checker::nemesis_process) return;
  if (event.type == EventType::invoke) {
    open_calls.emplace(event.process, Call{.f = event.f, .key = event.key});
    return;
  }
  open_calls.erase(event.process);
  if (event.type == EventType::info) retired.add(event.process);
}

void Recorder::State::write_line(const std::string& line) {
  if (write_error == 0 && !descriptor.write_all(line)) write_error = errno;
  if (write_error == 0) {
    size += static_cast<off_t>(line.size());
    return;
  }
  // A full disk may have taken the first half of the line. If it cannot be removed, readers tolerate it.
  [[maybe_unused]] const int ignored = ftruncate(descriptor.get(), size);
  refuse_history(write_error, file,
                 "cannot be written; free some disk space or use another --store. All earlier events were saved");
}

Recorder::Recorder(const std::filesystem::path& history_file) : state_(std::make_unique<State>(history_file)) {}

Recorder::~Recorder() = default;

Event Recorder::record(Event event) {
  if (!event.error.empty()) event.error = redacted(event.error);
  std::lock_guard lock(state_->mutex);
  state_->check_contract(event);
  event.index = state_->events;
  event.time = now();
  std::string line = checker::write_json_line(event);
  line += '\n';
  state_->write_line(line);
  state_->follow(event);
  ++state_->events;
  for (const auto& [owner, listener] : state_->listeners) listener(event);
  return event;
}

void Recorder::listen(const void* owner, std::function<void(const Event&)> listener) {
  const std::lock_guard lock(state_->mutex);
  state_->listeners[owner] = std::move(listener);
}

void Recorder::unlisten(const void* owner) {
  const std::lock_guard lock(state_->mutex);
  state_->listeners.erase(owner);
}

std::chrono::nanoseconds Recorder::now() const {
  return std::chrono::steady_clock::now() - state_->began;
}

const std::filesystem::path& Recorder::file() const {
  return state_->file;
}

ExchangeLog& Recorder::exchanges() {
  return state_->exchanges;
}

std::uint64_t Recorder::events() const {
  std::lock_guard lock(state_->mutex);
  return state_->events;
}

}  // namespace ordeal::harness
