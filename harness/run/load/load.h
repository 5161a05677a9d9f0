// The load: clients that do the operations that a generator draws, as fast as answers come or at a given rate, and
// record each one.
//
// Load owns one thread with an event loop. All clients run on it as coroutines, and so does the generator, which nobody
// else may use between start() and the end of stop(). start() and stop() must be called by the same thread; all other
// functions may be called from any.
//
//   client:  take a slot of the rate -> generator.next() -> record the call -> ask the node -> record the return
//            -> generator.returned() -> after info: a new process number; after a failure: a short pause

#pragma once

#include <chrono>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checker/event.h"
#include "harness/record/events/recorder.h"
#include "harness/run/load/client_progress.h"
#include "harness/spec/plan/bursts.h"
#include "harness/spec/plan/client_behaviors.h"
#include "harness/spec/target/target.h"
#include "nemesis/plan/range.h"
#include "workloads/workload.h"

namespace ordeal::harness {

struct Endpoint {
  std::string node;     // "n1"
  std::string address;  // "10.77.0.1:8100"
  bool operator==(const Endpoint&) const = default;
};

struct LoadOptions {
  int clients = 10;
  double rate = 0;                    // operations a second over all clients; 0: no limit
  std::optional<Bursts> bursts = {};  // nullopt: clients never rest
  std::uint64_t seed = 0;             // from which the lengths of bursts and rests are drawn
  std::uint64_t value_bytes = 0;      // see ClientOptions
  // The timeouts of requests. Each client of a node waits longer than the one before, by even factors from the smallest
  // to the largest. So every node has some clients that wait while it is stopped or cut off, and others that give up
  // soon and leave one unanswered request after the other.
  nemesis::DurationRange timeout{std::chrono::seconds(2), std::chrono::seconds(2)};
  std::vector<std::string> read_modes{"linearizable"};  // the clients of each node take turns in using them
  // Client i talks to endpoint i modulo their number, and to the others only to retry what is safe to repeat.
  std::vector<Endpoint> endpoints;
  ClientSpec client{};
  checker::Process first_process = 0;  // the clients begin with this number and the next ones
  ClientBehaviors behaviors{};
  bool fails_over = true;  // false: a retry goes to the same node, because another could be further behind
  std::function<bool(const std::string& node)> is_used{};  // if set, a client waits while it returns false
};

struct LoadCounts {
  std::uint64_t ok = 0, fail = 0, info = 0;  // how many operations returned so
  std::uint64_t open = 0;                    // calls that have not returned yet
  std::uint64_t written = 0;                 // of `ok`, those that were no reads
  bool operator==(const LoadCounts&) const = default;
};

class ProcessNumbers;

class Load {
 public:
  // The generator and the recorder must outlive it. Throws std::invalid_argument if an address is invalid.
  Load(LoadOptions options, workloads::Generator& generator, Recorder& recorder);
  ~Load();  // stops
  Load(const Load&) = delete;
  Load& operator=(const Load&) = delete;

  void start();

  // While the load is paused, no operation begins.
  void set_paused(bool paused);

  // Tracks the progress of the clients at these nodes from now on, and of no others. Until it has been served, such a
  // client ignores the rate and the rests, and uses the longest timeout. Nothing is expected of a paused load.
  void expect_progress(const std::set<std::string>& nodes);
  LoadProgress progress() const;

  // Like stop(), but returns at once. Any thread.
  void begin_stop();

  // Starts no new operations and returns when all open ones have returned. Each does so within the time that
  // Client::invoke (harness/cluster/clients/client.h) promises. May be called twice, and after a failure.
  void stop();

  LoadCounts counts() const;

  // Keys that were retired since the last call: they have no open operation, and this load will not use them again.
  std::vector<std::string> take_retired_keys();

  ProcessNumbers& processes();  // for other clients of the same history

  // Why the load stopped by itself (the recorder's disk is full, ...); nullptr: it did not.
  std::exception_ptr failure() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal::harness
