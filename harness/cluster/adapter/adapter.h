// A running adapter: a program that does operations on the target for ordeal, many at the same time. Owns a thread, and
// only this thread talks to the program. All functions may be called from any thread.
//
//   call() -> a line to its standard input; a line from its standard output -> the answer to the call with that id
//
// Mistakes of the adapter affect only itself. A line that is no answer, an unknown id, or a second answer is ignored,
// counted, and written to its log. A late answer is ignored as well, but is no mistake. If the adapter ends, its open
// calls end as `lost` (the caller decides what that means), and it is started again. The run cannot go on only if the
// adapter does not introduce itself, or ends again and again without answering anything: see failure().

#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <cstdint>
#include <exception>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <future>
#include "harness/cluster/adapter/adapter_protocol.h"

namespace ordeal::harness {

struct AdapterSpec {
  std::vector<std::string> command;  // the program and its arguments
  std::string log;                   // a file to which its standard error is appended; empty: it is kept only in memory
  std::chrono::milliseconds introduced_within = std::chrono::seconds(10);
};

// The result of a call.
struct AdapterReply {
  enum class Reach : std::uint8_t {
    unsent,    // no byte of it was written, so certainly nothing happened
    silent,    // it was written, but no answer came in time
    lost,      // it was written, but the adapter ended before answering
    answered,  //
  };
  Reach reach = Reach::unsent;
  AdapterResponse answer{};  // set if it was answered
  std::string request{};     // the line for the adapter
};

class Adapter {
 public:
  explicit Adapter(AdapterSpec spec);
  ~Adapter();  // closes the program's standard input, and kills it if it does not end; no call may be open
  Adapter(const Adapter&) = delete;
  Adapter& operator=(const Adapter&) = delete;

  // Starts the adapter and waits for its introduction. Call it once. Throws AdapterError: "adapter python3 x.py: ...".
  AdapterAbilities start();

  bool does_itself(std::string_view f) const;  // according to its introduction

  // Ends after `timeout` at the latest. `operation` must live until then. Resumes on the caller's executor.
  boost::asio::awaitable<AdapterReply> call(AdapterPlace place, const workloads::Operation& operation,
                                            std::chrono::nanoseconds timeout);

  // Like call(), but the caller need not wait for the reply, even before it destroys the adapter.
  std::future<AdapterReply> submit(AdapterPlace place, workloads::Operation operation,
                                   std::chrono::nanoseconds timeout);

  // What a person should know about its behaviour so far, in sentences; empty: nothing.
  std::vector<std::string> remarks() const;
  std::exception_ptr failure() const;  // an AdapterError; nullptr: it works, or is being started

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace ordeal::harness
