// Talks to an adapter line by line, on the calling thread. Used for its conformance test.

#pragma once

#include <chrono>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "harness/cluster/adapter/adapter_program.h"
#include "harness/cluster/adapter/adapter_protocol.h"

namespace ordeal::harness {

// Thrown when an adapter does something that it must not do; what() describes it in a sentence.
class BrokenPromise : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

class AdapterDialogue {
 public:
  using Time = std::chrono::steady_clock::time_point;

  // Starts the adapter and reads its introduction. Throws AdapterError, BrokenPromise.
  explicit AdapterDialogue(const std::vector<std::string>& command);

  const AdapterAbilities& abilities() const { return abilities_; }
  // Throws BrokenPromise if the adapter has ended, or has not read for five seconds.
  void write(std::string_view lines);
  // The next line; nullopt: none came in time. Throws BrokenPromise if the adapter has ended.
  std::optional<std::string> read(Time until);
  // The next answer. Also throws BrokenPromise for a line that is no answer.
  std::optional<AdapterResponse> answer(Time until);
  // Closes its standard input. True: the adapter then ended in time.
  bool ends_within(std::chrono::milliseconds within);

 private:
  [[noreturn]] void ended();

  os::Descriptor errors_;  // a file in memory
  AdapterProgram program_;
  os::Descriptor input_, output_;
  std::string received_;
  AdapterAbilities abilities_;
};

}  // namespace ordeal::harness
