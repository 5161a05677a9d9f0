// Asks every node for its status over and over, and records the answers for the check `status`.
//
// Owns one thread with an event loop of its own, so that the clients' loop is not disturbed. Each node has its own
// coroutine and connection, so a silent node does not delay the others. A node gets only one question at a time, so its
// answers stand in the history in the order in which they were given.
//
// It must be certain which life of a node has answered. An answer counts only if the node's process did not end between
// question and answer. That is known because an ended process answers nothing, and the next one is started only after
// node_ended() has announced the end of the previous one. All other answers are dropped.
//
// start() and stop() belong to one thread; node_ended() may be called from any, also before start().

#pragma once

#include <chrono>
#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checker/event.h"
#include "harness/clients/http_connection.h"
#include "harness/config/target.h"
#include "harness/run/load/load.h"
#include "harness/run/record/recorder.h"

namespace ordeal::harness {

inline constexpr std::chrono::milliseconds status_interval{150};  // between two questions to a node

// What a node reported about itself, and when.
struct StatusAnswer {
  std::string node;
  std::chrono::nanoseconds time{0};  // when it answered, on the recorder's clock
  std::string body;                  // as the node wrote it; empty: there was no answer
  std::string how;                   // "fetched just before the node was paused"; if there is no answer: why
};

// What a node's endpoint is asked.
struct StatusRequest {
  HttpRequest http{};
  std::string text{};  // not empty: this is sent over TCP instead
};

// Asks all nodes at once, on the calling thread, and gives up after `within`. The answers are in the order of `nodes`.
std::vector<StatusAnswer> ask_status(const std::vector<Endpoint>& nodes, const StatusRequest& request,
                                     std::chrono::nanoseconds within, const Recorder& clock);
// The request for the status of this target's nodes.
StatusRequest status_request(const std::string& path, const std::optional<StatusReading>& reading);

class StatusPoller {
 public:
  // `path`: where a node reports its status, relative to its endpoint, such as "/status". `reading`: how to understand
  // the answer, if it differs from raftd's. The recorder must outlive the poller.
  StatusPoller(std::string path, Recorder& recorder, std::optional<StatusReading> reading = {});
  ~StatusPoller();  // stops
  StatusPoller(const StatusPoller&) = delete;
  StatusPoller& operator=(const StatusPoller&) = delete;

  void start(const std::vector<Endpoint>& nodes);
  void stop();  // asks every node once more; may be called twice, and without start()

  // Must be called when the node's process has ended, before the next one is started.
  void node_ended(const std::string& node);

  // The last answer of a node's present life, in common terms (cluster/reported_status.h); nullopt: there is none.
  std::optional<StatusAnswer> last_answer(const std::string& node) const;

  std::exception_ptr failure() const;  // the recorder's exception; nullptr: there was none

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// The event for an answer, as checker/status/status_check.h describes it; nullopt: it is no status. Pure.
std::optional<checker::Event> status_event(const std::string& node, std::int64_t life, const std::string& body);

}  // namespace ordeal::harness
