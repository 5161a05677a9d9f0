#include "harness/cluster/probes/node_probe.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/system/system_error.hpp>
#include <cassert>
#include <exception>
#include <thread>

#include "harness/cluster/adapter/adapter.h"
#include "harness/cluster/nodes/cluster_access.h"
#include "harness/cluster/nodes/cluster_error.h"
#include "harness/cluster/nodes/exit_watch.h"
#include "harness/cluster/nodes/launch.h"
#include "harness/cluster/protocols/connection.h"
#include "harness/record/logs/sdk_assertions.h"
#include "harness/record/redaction/printable.h"
#include "harness/record/redaction/secrets.h"
#include "harness/spec/target/protocol.h"
#include "harness/text/json_field.h"
#include "harness/transport/http_connection.h"
#include "os/descriptor.h"
#include "os/log.h"
#include "os/process.h"
#include "simulator/guest/guest.h"

namespace ordeal::harness {

namespace {

namespace asio = boost::asio;
using boost::system::error_code;
using std::chrono::milliseconds;

constexpr std::size_t longest_answer = 1024 * 1024;
constexpr std::string_view tls_scheme = "tls://";

// --- HTTP and TCP

ProbeUrl probe_url_of(const ProbeSpec& question) {
  if (question.way == ProbeSpec::Way::http) return parse_probe_url(question.request.url);
  return parse_probe_url(uses_tls(question) ? "https://" + question.address.substr(tls_scheme.size())
                                            : "http://" + question.address);
}

ProbeResponse to_probe_answer(HttpResult answer, milliseconds within) {
  const std::string& error = answer.transport_error;
  if (error.ends_with("timeout")) return {.error = fmt::format("no response within {} ms", within.count())};
  if (error == "refused") return {.error = "connection refused", .refused = true};
  if (error == "closed" || error == "reset") return {.error = fmt::format("connection {} without a response", error)};
  if (error.starts_with("tls: ")) return {.error = error + "; check the scheme and `tls` in the target file"};
  if (error == "bad-answer") return {.error = "the response is not valid HTTP, or is larger than 1 MiB"};
  return {.status = answer.status, .body = std::move(answer.body), .error = error};
}

asio::awaitable<HttpResult> ask_by_socket(const NodeProbe& asked, milliseconds within,
                                          std::unique_ptr<HttpConnection>* kept) {
  const auto executor = co_await asio::this_coro::executor;
  const ProbeSpec& question = asked.question;
  const ProbeUrl url = probe_url_of(question);
  assert(url.tls == (asked.tls != nullptr));
  std::unique_ptr<HttpConnection> own;
  std::unique_ptr<HttpConnection>& connection = kept != nullptr ? *kept : own;
  if (!connection)
    connection = std::make_unique<HttpConnection>(url.address, executor, ConnectionOptions{.tls = asked.tls});
  if (question.way == ProbeSpec::Way::tcp) co_return co_await connection->exchange_raw(question.send, within);
  const HttpRequest request{.method = question.request.method,
                            .target = url.target,
                            .body = question.request.body,
                            .headers = encoded_headers(question.request.headers),
                            .one_shot = kept == nullptr};
  co_return co_await connection->exchange(request, within);
}

// --- RESP and gRPC

asio::awaitable<ProbeResponse> ask_by_protocol(Protocol protocol, const NodeProbe& asked, milliseconds within) {
  const auto executor = co_await asio::this_coro::executor;
  const ProbeSpec& question = asked.question;
  const std::string address = probe_url_of(question).address;
  const auto connection = protocol == Protocol::resp
                              ? resp_connection(address, executor, asked.tls)
                              : grpc_connection(address, executor, asked.tls.get(), question.proto);
  const ProtocolRequest request{.message = {.target = question.request.url,
                                            .body = question.request.body,
                                            .headers = encoded_headers(question.request.headers),
                                            .one_shot = true},
                                .arguments = question.command};
  HttpResult response = co_await connection->exchange(request, within);
  if (response.transport_error == "bad-answer")
    response.transport_error = "invalid response: " + printable(response.body);
  if (response.reach == Reach::answered) {
    const bool failed = protocol == Protocol::resp ? response.status == resp_error : response.status != 0;
    if (failed) response.body.insert(0, status_label(protocol, response.status) + " ");
    response.status = failed ? 500 : 200;
  }
  co_return to_probe_answer(std::move(response), within);
}

// Polls, because this event loop may be destroyed before the adapter responds.
asio::awaitable<ProbeResponse> ask_adapter_to_probe(const NodeProbe& probe, milliseconds within) {
  if (!probe.adapter) throw ClusterError("the adapter does not run on this host");
  const std::vector<std::string>& arguments = probe.question.command;
  auto pending = probe.adapter->submit({probe.node.name, probe.endpoint, ""},
                                       {"probe", "", checker::List(arguments.begin(), arguments.end())}, within);
  asio::steady_timer timer(co_await asio::this_coro::executor);
  for (milliseconds pause(2); pending.wait_for(milliseconds(0)) != std::future_status::ready;
       pause = std::min(2 * pause, milliseconds(32))) {
    timer.expires_after(pause);
    co_await timer.async_wait(asio::use_awaitable);
  }
  const AdapterReply reply = pending.get();
  HttpResult response;
  response.transport_error = reply.reach == AdapterReply::Reach::answered ? printable(reply.answer.error) : "timeout";
  if (reply.answer.type == checker::EventType::ok) response.status = 200;
  const boost::json::value fields = json_or_null(reply.answer.line);
  response.body = as_text(field_of(fields, "value"));
  co_return to_probe_answer(std::move(response), within);
}

// --- commands

os::Process start_command(const NodeProbe& question, os::Descriptor output, const std::filesystem::path& sdk_output) {
  std::map<std::string, std::string> environment = question.environment;
  if (!sdk_output.empty()) add_sdk_environment(sdk_output, environment);
  std::vector<std::string> arguments = question.question.command;
  arguments.front() = question.executable;
  return launch({.arguments = arguments,
                 .environment = environment,
                 .directory = question.folder,
                 .output = output.get(),
                 .errors = output.get()},
                question.node);
}

// The next process of a command would truncate the SDK's file, and only the simulator intercepts a command's calls.
// In real time, the returned thread therefore renames the file whenever it appears.
std::jthread keep_sdk_output(const std::filesystem::path& file) {
  if (file.empty() || simulator::guest::is_active) return {};
  return std::jthread([file](const std::stop_token& stop) {
    for (int number = 1; !stop.stop_requested(); std::this_thread::sleep_for(milliseconds(1))) {
      std::error_code is_absent;
      rename(file, file.parent_path() / fmt::format("{}-{}.jsonl", file.stem().native(), number), is_absent);
      if (!is_absent) ++number;
    }
  });
}

// What a program said last is why it failed: "ValueError: 7", below the calls that led there.
std::string end_of(std::string_view output) {
  constexpr std::size_t most = 400;
  output = output.substr(0, output.find_last_not_of('\n') + 1);
  return output.size() <= most ? printable(output) : "..." + printable(output.substr(output.size() - most));
}

asio::awaitable<ProbeResponse> ask_by_command(const NodeProbe& question, milliseconds within) {
  const auto executor = co_await asio::this_coro::executor;
  ProbeResponse answer;
  os::Pipe pipe;
  const bool is_of_node = question.folder.has_relative_path();
  const std::filesystem::path sdk_output = is_of_node ? new_sdk_command_file(question.folder) : std::filesystem::path();
  std::jthread sdk_keeper = keep_sdk_output(sdk_output);
  ExitWatch process(executor, start_command(question, std::move(pipe.write_end), sdk_output));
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
  sdk_keeper = {};
  finish_sdk_command(sdk_output, answer.body);
  if (late) {
    answer.error = fmt::format("timed out after {} ms", within.count());
  } else if (status != 0) {
    answer.error = os::describe_status(status);
  } else {
    answer.status = 200;
  }
  if (const std::string said = end_of(redacted(answer.body)); answer.status == 0 && !said.empty())
    answer.error += ": " + said;
  co_return answer;
}

// Omits the response, which an error quotes after a colon. It may contain a secret that is not yet captured.
void log_probe(const NodeProbe& probe, const ProbeResponse& response) {
  os::log_debug("probe of {}: {} -> {}", probe.node.name, as_said(probe.question),
                response.status == 0 ? response.error.substr(0, response.error.find(": "))
                                     : fmt::format("status {}, {} bytes", response.status, response.body.size()));
}

bool names_folder(const NodeProbe& question) {
  return std::ranges::any_of(question.question.command, [&](const std::string& word) {
    return word.find(question.folder.native()) != std::string::npos;
  });
}

}  // namespace

ProbeUrl parse_probe_url(const std::string& url) {
  const auto wrong = [&](const char* what) {
    return ClusterError(
        fmt::format("{}: {}; expected http://ADDRESS:PORT/PATH with a numeric address", redacted(url), what));
  };
  const bool tls = url.starts_with("https://");
  const std::string_view scheme = tls ? "https://" : "http://";
  if (!url.starts_with(scheme)) throw wrong("unsupported URL scheme");
  const std::size_t path = std::min(url.find('/', scheme.size()), url.size());
  ProbeUrl parsed{url.substr(scheme.size(), path - scheme.size()), path < url.size() ? url.substr(path) : "/", tls};
  if (is_socket_address(parsed.address + ":80")) parsed.address += tls ? ":443" : ":80";
  if (is_socket_address(parsed.address)) return parsed;
  const std::string host = parsed.address.substr(0, parsed.address.rfind(':'));
  throw wrong(is_socket_address(host + ":80") ? "invalid port" : "invalid IPv4 address");
}

bool uses_tls(const ProbeSpec& question) {
  return question.request.url.starts_with("https://") || question.address.starts_with(tls_scheme);
}

void require_askable(const ProbeSpec& question) {
  if (question.way != ProbeSpec::Way::command && question.way != ProbeSpec::Way::adapter) probe_url_of(question);
}

asio::awaitable<ProbeResponse> ask(const NodeProbe& question, milliseconds within,
                                   std::unique_ptr<HttpConnection>* kept) {
  ProbeResponse answer;
  const ProbeSpec::Way way = question.question.way;
  try {
    if (way == ProbeSpec::Way::resp || way == ProbeSpec::Way::grpc) {
      const Protocol protocol = way == ProbeSpec::Way::resp ? Protocol::resp : Protocol::grpc;
      answer = co_await ask_by_protocol(protocol, question, within);
    } else if (way == ProbeSpec::Way::adapter) {
      answer = co_await ask_adapter_to_probe(question, within);
    } else if (way != ProbeSpec::Way::command) {
      HttpResult response = co_await ask_by_socket(question, within, kept);
      answer = to_probe_answer(std::move(response), within);
    } else if (question.elsewhere && names_folder(question)) {
      answer = co_await question.elsewhere(question, within);
    } else {
      answer = co_await ask_by_command(question, within);
    }
  } catch (const std::exception& failure) {
    answer.error = failure.what();
  }
  if (os::is_logged(os::LogLevel::debug)) log_probe(question, answer);
  co_return answer;
}

ProbeResponse ask_and_wait(const NodeProbe& question, milliseconds within) {
  asio::io_context loop{1};
  ProbeResponse answer;
  asio::co_spawn(loop, ask(question, within), [&](const std::exception_ptr& reason, ProbeResponse got) {
    if (reason) std::rethrow_exception(reason);
    answer = std::move(got);
  });
  loop.run();
  return answer;
}

std::string why_not(const ProbeResponse& answer, int status, const std::string& matches,
                    const std::string& shown_body) {
  const auto body = [&] {
    return shown_body.empty() ? printable_answer(answer.body, shown_response_bytes) : shown_body;
  };
  if (answer.status == 0) return answer.error;
  const bool as_wanted = status == 0 ? answer.status >= 200 && answer.status < 300 : answer.status == status;
  if (!as_wanted) {
    return fmt::format("returned status {} instead of {}: {}", answer.status,
                       status == 0 ? "2xx" : std::to_string(status), body());
  }
  if (!matches.empty() && !re2::RE2::PartialMatch(answer.body, compiled_pattern(matches))) {
    return fmt::format("the response does not match {}: {}", redacted(matches), body());
  }
  return "";
}

std::string as_said(const ProbeSpec& question) {
  switch (question.way) {
    case ProbeSpec::Way::http:
      return fmt::format("{} {}", question.request.method, redacted(question.request.url));
    case ProbeSpec::Way::tcp:
      return question.send.empty()
                 ? fmt::format("connecting to {}", question.address)
                 : fmt::format("sending \"{}\" to {}", printable(question.send, 40), question.address);
    case ProbeSpec::Way::resp:
      return redacted(fmt::format("sending {} to {}", fmt::join(question.command, " "), question.address));
    case ProbeSpec::Way::grpc:
      return fmt::format("calling {}{}", question.address, question.request.url);
    case ProbeSpec::Way::adapter:
      return redacted(fmt::format("the adapter's probe \"{}\"", fmt::join(question.command, " ")));
    case ProbeSpec::Way::command:
      return redacted(fmt::format("{}", fmt::join(question.command, " ")));
  }
  return "";
}

std::string with_body(const ProbeSpec& question) {
  return as_said(question) + (question.request.body.empty() ? "" : " " + printable(question.request.body));
}

}  // namespace ordeal::harness
