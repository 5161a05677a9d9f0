// Checks every second whether the machine is fast enough for the run (machine_strain.h), and records when it is not.
// Owns one thread. Its functions may be called from any thread.

#pragma once

#include <chrono>
#include <deque>
#include <exception>
#include <filesystem>
#include <mutex>
#include <optional>
#include <thread>

#include "harness/record/events/machine_strain.h"
#include "harness/record/events/recorder.h"

namespace ordeal::harness {

class MachineWatch {
 public:
  // Must be made in the sandbox, where every process except the harness and init belongs to a node.
  // `disk`: a folder on the disk that the nodes use; nullopt: they are on other machines.
  MachineWatch(Recorder& recorder, const std::optional<std::filesystem::path>& disk);

  void stop() { thread_ = {}; }  // as the destructor does
  // The worst second of the last ones, if it was too much.
  std::optional<Strain> overload() const;
  std::exception_ptr failure() const;  // the recorder's exception; nullptr: there was none

 private:
  void watch(Recorder& recorder, const std::optional<std::filesystem::path>& disk, const std::stop_token& stopping);

  mutable std::mutex mutex_;  // guards the next two
  std::deque<Strain> last_;
  std::exception_ptr failure_;
  std::jthread thread_;
};

}  // namespace ordeal::harness
