// The clients of a scenario. Each does one operation at a time and keeps its connections. Owns one thread with an event
// loop, on which all clients run. Its functions must all be called by the same thread.

#pragma once

#include <memory>
#include <string>
#include <vector>

#include "checker/event.h"
#include "harness/config/target.h"
#include "harness/run/load/load.h"
#include "harness/run/record/recorder.h"
#include "harness/scenario/scenario.h"

namespace ordeal::harness {

class Callers {
 public:
  Callers(const ClientSpec& client, Recorder& recorder);
  ~Callers();  // waits for open operations
  Callers(const Callers&) = delete;
  Callers& operator=(const Callers&) = delete;

  // Begins an operation. `at` and `retry_at` are the nodes that the call's names stand for.
  void send(const std::string& as, const Call& call, const Endpoint& at, const std::vector<Endpoint>& retry_at);
  // Waits for the operation's return, within the time that Client::invoke promises. Throws what the recorder throws.
  checker::Event answer(const std::string& as);
  void await_all();  // waits for all open operations

  std::vector<std::string> keys() const;  // all that were used
  checker::Process next_process() const;  // the first number that was never used

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal::harness
