// Sends the requests of `bulk` steps and records them. It has an event loop of its own, so that they do not delay the
// requests of other steps. One thread calls it.

#pragma once

#include <future>
#include <memory>
#include <stop_token>

#include "harness/run/executor/environment.h"
#include "harness/run/load/recorded_client.h"

namespace ordeal::harness {

class BulkClients {
 public:
  // Raises the limit on open files. Create it before the nodes start, which need as many descriptors and inherit the
  // limit. The arguments must outlive it.
  BulkClients(Recorder& recorder, ProcessNumbers& processes);
  ~BulkClients();  // waits for open requests

  // See Clients::send_bulk(). All connections of the step are closed when the result is ready.
  std::future<BulkCounts> send(const script::Bulk& step, ClientOptions options, std::stop_token stop,
                               const checker::GroupKeys& group = {});

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal::harness
