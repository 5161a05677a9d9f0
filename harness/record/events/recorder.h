// Writes the history; nothing else does. Thread-safe: the clients and the nemesis use the same recorder.
//
// Each event gets its index and its time under one lock, and is written to history.jsonl by one write(2) before
// record() returns. So a SIGKILL of the harness loses no event that was recorded. If the disk refuses (full), record()
// throws std::system_error naming the file, and nothing that was recorded before is lost.
//
// The recorder keeps no events, so its memory is bounded. history_source.h reads the file.

#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>

#include "checker/event.h"

namespace ordeal::harness {

class ExchangeLog;

class Recorder {
 public:
  explicit Recorder(const std::filesystem::path& history_file);
  ~Recorder();
  Recorder(const Recorder&) = delete;
  Recorder& operator=(const Recorder&) = delete;

  // Sets index and time (since the recorder was made), writes the event, and returns it as written. Asserts that a
  // completion has a call, that no busy process makes a second call, and that no process goes on after an info.
  checker::Event record(checker::Event event);

  // Shows each event to `listener` when it is written, until unlisten() has returned. The listener must be quick, must
  // not record, and must not throw.
  void listen(const void* owner, std::function<void(const checker::Event&)> listener);
  void unlisten(const void* owner);

  std::chrono::nanoseconds now() const;

  std::uint64_t events() const;  // recorded so far; all of them are in the file
  const std::filesystem::path& file() const;
  ExchangeLog& exchanges();  // of the recorded operations

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal::harness
