#include "harness/transport/pipelines.h"

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <deque>
#include <exception>
#include <optional>
#include <utility>

namespace ordeal::harness {

struct Pipelines::Request {
  // Only the first result counts.
  void complete(HttpResult answer) {
    if (!result) result = std::move(answer);
    timer.cancel();
  }
  void fail(std::string error) { complete({.reach = reach, .transport_error = std::move(error)}); }

  std::string bytes;
  boost::asio::steady_timer timer;  // the caller waits on it
  std::chrono::steady_clock::time_point overdue_at;
  bool is_to_be_abandoned = false;
  Reach reach = Reach::unsent;
  std::optional<HttpResult> result{};
};

// One connection. A writer runs while `unsent_` has requests, and a reader while `sent_` has.
class Pipelines::Stream : public std::enable_shared_from_this<Stream> {
 public:
  Stream(const Transport& peer, boost::asio::any_io_executor executor, ReadResponse read)
      : executor_(std::move(executor)), transport_(peer.address(), executor_, peer.tls()), read_(std::move(read)) {}

  bool is_usable(std::chrono::steady_clock::time_point now) const {
    const auto is_overdue = [now](const auto& request) { return request->overdue_at <= now; };
    return !is_closed_ && std::ranges::none_of(sent_, is_overdue) && std::ranges::none_of(unsent_, is_overdue);
  }

  // The caller must release() the stream when it stops waiting.
  void submit(std::shared_ptr<Request> request) {
    ++users_;
    unsent_.push_back(std::move(request));
    if (unsent_.size() == 1) spawn(write_requests());
  }

  void release() {
    if (--users_ == 0) close("closed");
  }

 private:
  void spawn(boost::asio::awaitable<void> task) {
    boost::asio::co_spawn(executor_, std::move(task), [self = shared_from_this()](const std::exception_ptr& error) {
      if (error) std::rethrow_exception(error);
    });
  }

  void close(const std::string& error) {
    is_closed_ = true;
    transport_.close();
    for (const auto& request : sent_) request->fail(error);
    for (const auto& request : unsent_) request->fail(error);
  }

  boost::asio::awaitable<void> write_requests() {
    constexpr std::chrono::hours no_timeout{24};  // each caller has its own
    while (!is_closed_ && !unsent_.empty()) {
      const std::shared_ptr<Request> request = unsent_.front();
      Transport::Failure failure;
      if (sent_.empty()) failure = co_await transport_.open(no_timeout);
      if (!failure && !request->result) {
        request->reach = Reach::sent;
        sent_.push_back(request);
        if (sent_.size() == 1) spawn(read_responses());
        failure = co_await transport_.write(request->bytes);
      }
      if (failure) close(failure->transport_error);
      if (request->is_to_be_abandoned) request->fail(abandoned_error);
      unsent_.pop_front();
    }
  }

  boost::asio::awaitable<void> read_responses() {
    while (!is_closed_ && !sent_.empty()) {
      HttpResult response = co_await read_(transport_);
      if (response.reach != Reach::answered) close(response.transport_error);
      sent_.front()->complete(std::move(response));
      sent_.pop_front();
      if (!transport_.is_open()) close("closed");
    }
  }

  const boost::asio::any_io_executor executor_;
  Transport transport_;
  const ReadResponse read_;
  std::deque<std::shared_ptr<Request>> unsent_, sent_;  // a request is in both while it is being written
  int users_ = 1;  // the waiting callers, and Pipelines until it replaces the stream
  bool is_closed_ = false;
};

Pipelines::~Pipelines() {
  for (const auto& [address, stream] : streams_) stream->release();
}

// Every abandoned write is indeterminate, which slows the checker down. So both their share and their rate are limited.
bool Pipelines::abandons_next(std::chrono::steady_clock::time_point now) {
  if (!abandons_ || ++requests_since_abandon_ < 16 || now < next_abandon_) return false;
  requests_since_abandon_ = 0;
  next_abandon_ = now + std::chrono::milliseconds(500);
  return true;
}

boost::asio::awaitable<HttpResult> Pipelines::exchange(const Transport& peer, std::string bytes,
                                                       std::chrono::nanoseconds timeout, ReadResponse read) {
  const boost::asio::any_io_executor executor = co_await boost::asio::this_coro::executor;
  const auto now = std::chrono::steady_clock::now();
  std::shared_ptr<Stream>& current = streams_[peer.address()];
  if (current && !current->is_usable(now)) std::exchange(current, nullptr)->release();
  if (!current) current = std::make_shared<Stream>(peer, executor, std::move(read));
  const std::shared_ptr<Stream> stream = current;
  const auto request = std::make_shared<Request>(Request{.bytes = std::move(bytes),
                                                         .timer = boost::asio::steady_timer(executor, now + timeout),
                                                         .overdue_at = now + timeout * (abandons_ ? 2 : 1),
                                                         .is_to_be_abandoned = abandons_next(now)});
  stream->submit(request);
  if (!request->result) co_await request->timer.async_wait(boost::asio::as_tuple(boost::asio::use_awaitable));
  request->fail("timeout");
  stream->release();
  co_return std::move(request->result).value();
}

}  // namespace ordeal::harness
