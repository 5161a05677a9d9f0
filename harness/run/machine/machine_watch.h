// Checks every second whether the machine is fast enough for the run (machine_strain.h), and records when it is not.
// Owns one thread. Its functions may be called from any thread.

#pragma once

#include <chrono>
#include <exception>
#include <filesystem>
#include <memory>
#include <optional>

#include "harness/run/machine/machine_strain.h"
#include "harness/run/record/recorder.h"

namespace ordeal::harness {

class MachineWatch {
 public:
  // Must be made in the sandbox, where every process except the harness and init belongs to a node.
  // `disk`: a folder on the disk that the nodes use; nullopt: they are on other machines.
  MachineWatch(Recorder& recorder, const std::optional<std::filesystem::path>& disk);
  ~MachineWatch();  // stops
  MachineWatch(const MachineWatch&) = delete;
  MachineWatch& operator=(const MachineWatch&) = delete;

  void stop();
  // The worst second of the last ones, if it was too much.
  std::optional<Strain> overload() const;
  std::exception_ptr failure() const;  // the recorder's exception; nullptr: there was none

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal::harness
