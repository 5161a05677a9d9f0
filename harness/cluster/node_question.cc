#include "harness/cluster/node_question.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/core/error.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/system/system_error.hpp>
#include <exception>

#include "harness/cluster/exit_watch.h"
#include "harness/cluster/launch.h"
#include "harness/cluster/printable.h"
#include "os/descriptor.h"
#include "os/process.h"

namespace ordeal::harness {

namespace {

namespace asio = boost::asio;
using boost::system::error_code;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr std::size_t longest_answer = 1024 * 1024;
constexpr milliseconds silence{100};  // if the connection stays open, a TCP answer is complete after this

// --- TCP

asio::awaitable<ProbeAnswer> ask_by_tcp(Question question, milliseconds within) {
  ProbeAnswer answer;
  const ProbeUrl to = parse_probe_url("http://" + question.address);
  boost::beast::tcp_stream stream(co_await asio::this_coro::executor);
  error_code error;
  auto token = asio::redirect_error(asio::use_awaitable, error);
  const auto deadline = steady_clock::now() + within;
  stream.expires_at(deadline);
  co_await stream.async_connect(asio::ip::tcp::endpoint(asio::ip::make_address_v4(to.address), to.port), token);
  if (!error && !question.send.empty()) co_await asio::async_write(stream, asio::buffer(question.send), token);
  std::array<char, 4096> block{};
  while (!error && !question.send.empty() && answer.body.size() < longest_answer) {
    if (!answer.body.empty()) stream.expires_at(std::min(deadline, steady_clock::now() + silence));
    const std::size_t read = co_await stream.async_read_some(asio::buffer(block), token);
    answer.body.append(block.data(), read);
  }
  if (question.send.empty() ? !error : !answer.body.empty()) {
    answer.status = 200;
    co_return answer;
  }
  answer.refused = error == asio::error::connection_refused;
  answer.error = error == boost::beast::error::timeout ? fmt::format("no response within {} ms", within.count())
                 : answer.refused                      ? "connection refused"
                 : error == asio::error::eof           ? "connection closed without a response"
                                                       : error.message();
  co_return answer;
}

// --- commands

os::Process start_command(const NodeQuestion& question, os::Descriptor output) {
  std::vector<std::string> arguments = question.question.command;
  arguments.front() = question.executable;
  return launch({.arguments = arguments,
                 .environment = question.environment,
                 .directory = question.folder,
                 .output = output.get(),
                 .errors = output.get()},
                question.node);
}

// What a program said last is why it failed: "ValueError: 7", below the calls that led there.
std::string end_of(std::string_view output) {
  constexpr std::size_t most = 400;
  output = output.substr(0, output.find_last_not_of('\n') + 1);
  return output.size() <= most ? printable(output) : "..." + printable(output.substr(output.size() - most));
}

asio::awaitable<ProbeAnswer> ask_by_command(const NodeQuestion& question, milliseconds within) {
  const auto executor = co_await asio::this_coro::executor;
  ProbeAnswer answer;
  os::Pipe pipe;
  ExitWatch process(executor, start_command(question, std::move(pipe.write_end)));
  asio::posix::stream_descriptor output(executor, pipe.read_end.release());
  asio::steady_timer timer(executor, within);
  bool late = false;
  timer.async_wait([&late, &output, &process](const error_code& cancelled) {
    if (cancelled) return;
    late = true;
    process.child().kill();
    output.cancel();
  });
  error_code error;
  std::array<char, 4096> block{};
  while (!error && !late) {
    const std::size_t read =
        co_await output.async_read_some(asio::buffer(block), asio::redirect_error(asio::use_awaitable, error));
    if (answer.body.size() < longest_answer) answer.body.append(block.data(), read);
  }
  const int status = co_await process.wait();
  if (timer.cancel() == 0 && !late) {  // the timer's handler still has to run, and uses this coroutine's frame
    co_await asio::post(executor, asio::use_awaitable);
  }
  if (late) {
    answer.error = fmt::format("timed out after {} ms", within.count());
  } else if (status != 0) {
    answer.error = os::describe_status(status);
  } else {
    answer.status = 200;
  }
  if (const std::string said = end_of(answer.body); answer.status == 0 && !said.empty()) answer.error += ": " + said;
  co_return answer;
}

bool names_folder(const NodeQuestion& question) {
  return std::ranges::any_of(question.question.command, [&](const std::string& word) {
    return word.find(question.folder.native()) != std::string::npos;
  });
}

}  // namespace

void require_askable(const Question& question) {
  if (question.way == Question::Way::http) parse_probe_url(question.request.url);
  if (question.way == Question::Way::tcp) parse_probe_url("http://" + question.address);
}

asio::awaitable<ProbeAnswer> ask(NodeQuestion question, milliseconds within) {
  ProbeAnswer answer;
  try {
    switch (question.question.way) {
      case Question::Way::http: {
        ProbeUrl url = parse_probe_url(question.question.request.url);
        url.method = question.question.request.method;
        url.body = question.question.request.body;
        co_return co_await ask(std::move(url), within);
      }
      case Question::Way::tcp:
        co_return co_await ask_by_tcp(question.question, within);
      case Question::Way::command:
        if (question.elsewhere && names_folder(question)) co_return co_await question.elsewhere(question, within);
        co_return co_await ask_by_command(question, within);
    }
  } catch (const std::exception& failure) {
    answer.error = failure.what();
  }
  co_return answer;
}

ProbeAnswer ask_and_wait(const NodeQuestion& question, milliseconds within) {
  asio::io_context loop{1};
  ProbeAnswer answer;
  asio::co_spawn(loop, ask(question, within), [&](const std::exception_ptr& reason, ProbeAnswer got) {
    if (reason) std::rethrow_exception(reason);
    answer = std::move(got);
  });
  loop.run();
  return answer;
}

std::string why_not(const ProbeAnswer& answer, int status, const std::string& matches) {
  if (answer.status == 0) return answer.error;
  const bool as_wanted = status == 0 ? answer.status >= 200 && answer.status < 300 : answer.status == status;
  if (!as_wanted) {
    return fmt::format("returned status {} instead of {}: {}", answer.status,
                       status == 0 ? "2xx" : std::to_string(status), printable_answer(answer.body, 200));
  }
  if (!matches.empty() && !re2::RE2::PartialMatch(answer.body, re2::RE2(matches, re2::RE2::Quiet))) {
    return fmt::format("the response does not match {}: {}", matches, printable_answer(answer.body, 200));
  }
  return "";
}

std::string as_said(const Question& question) {
  switch (question.way) {
    case Question::Way::http:
      return fmt::format("{} {}", question.request.method, question.request.url);
    case Question::Way::tcp:
      return question.send.empty()
                 ? fmt::format("connecting to {}", question.address)
                 : fmt::format("sending \"{}\" to {}", printable(question.send, 40), question.address);
    case Question::Way::command:
      return fmt::format("{}", fmt::join(question.command, " "));
  }
  return "";
}

}  // namespace ordeal::harness
