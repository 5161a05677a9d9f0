// Connections that carry several requests at a time, one connection per address. Must be used only by the thread that
// runs the callers' io_context.
//
// The n-th response on a connection belongs to the n-th request, whether or not its caller still waits:
//
//   sent       SET a 1 (abandoned)    GET b    GET c
//   received   +OK (discarded)        7        8
//
// If the server drops or reorders a response, a caller gets another's result, as with any real client library, and the
// checker reports that. A request is sent at most once, and never after its caller was told that it is unsent.
//
// A correct server may never respond to a request, which blocks those behind it. Once a request is overdue, new ones
// therefore use a new connection, and the old one is closed when nobody waits on it.

#pragma once

#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "harness/transport/transport.h"

namespace ordeal::harness {

// The transport error of a request that was abandoned on purpose, as soon as it was sent.
inline constexpr const char* abandoned_error = "abandoned";

class Pipelines {
 public:
  // Takes exactly one response from the input, which may already hold it. May be called after exchange() has returned.
  using ReadResponse = std::function<boost::asio::awaitable<HttpResult>(Transport&)>;

  // With `abandons`, some requests are abandoned on purpose, and a request is overdue only after twice its timeout.
  explicit Pipelines(bool abandons) : abandons_(abandons) {}
  ~Pipelines();  // until then, a missing response keeps the io_context running
  Pipelines(const Pipelines&) = delete;
  Pipelines& operator=(const Pipelines&) = delete;

  // Unique in the process. An adapter has its own connections, and needs only to know which clients share them.
  int number() const { return number_; }

  // `peer` only supplies the address and the TLS settings. `timeout` covers connecting, sending and receiving.
  boost::asio::awaitable<HttpResult> exchange(const Transport& peer, std::string bytes,
                                              std::chrono::nanoseconds timeout, ReadResponse read);

 private:
  struct Request;
  class Stream;

  bool abandons_next(std::chrono::steady_clock::time_point now);

  static inline std::atomic<int> last_number_ = 0;
  const int number_ = ++last_number_;
  const bool abandons_;
  int requests_since_abandon_ = 0;
  std::chrono::steady_clock::time_point next_abandon_;
  std::map<std::string, std::shared_ptr<Stream>> streams_;
};

}  // namespace ordeal::harness
