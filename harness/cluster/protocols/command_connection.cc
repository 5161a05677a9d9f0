// A process per request, for targets that have only a command-line client.

#include <fmt/format.h>
#include <sys/wait.h>

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <system_error>
#include <utility>

#include "harness/cluster/nodes/cluster_error.h"
#include "harness/cluster/nodes/exit_watch.h"
#include "harness/cluster/protocols/connection.h"

namespace ordeal::harness {
namespace {

class CommandConnection final : public ProtocolConnection {
 public:
  explicit CommandConnection(boost::asio::any_io_executor executor) : executor_(std::move(executor)) {}

  boost::asio::awaitable<HttpResult> exchange(const ProtocolRequest& request,
                                              std::chrono::nanoseconds timeout) override {
    const os::Descriptor output = os::memory_file(), errors = os::memory_file();
    boost::asio::steady_timer timer(executor_, timeout);
    const auto process = std::make_shared<ExitWatch>(executor_, start(request, output, errors));
    timer.async_wait([process](const boost::system::error_code&) { process->child().kill(); });
    const int status = co_await process->wait();
    std::string text = start_of(output);
    if (status != 0) text += start_of(errors);
    HttpResult response{.reach = Reach::sent, .body = without_final_newlines(std::move(text))};
    if (!WIFEXITED(status)) {
      response.transport_error = timer.cancel() == 0 ? "timeout" : "client-crashed";
    } else if (output.size() > response_limit) {
      response.transport_error = "bad-answer";
    } else {
      response.reach = Reach::answered;
      response.status = WEXITSTATUS(status);
    }
    co_return response;
  }

 private:
  static std::string start_of(const os::Descriptor& file) {
    return file.read_at(0, std::min<std::uint64_t>(file.size(), response_limit));
  }

  static os::Process start(const ProtocolRequest& request, const os::Descriptor& output, const os::Descriptor& errors) {
    try {
      const os::Descriptor input = os::memory_file(request.message.body);
      return os::Process(
          {.arguments = request.arguments, .input = input.get(), .output = output.get(), .errors = errors.get()});
    } catch (const std::system_error& error) {
      throw ClusterError(
          fmt::format("cannot run the client command {}: {}; put it on PATH, or specify its path in `cli`",
                      request.arguments.front(), error.code().message()));
    }
  }

  boost::asio::any_io_executor executor_;
};

}  // namespace

std::unique_ptr<ProtocolConnection> command_connection(const boost::asio::any_io_executor& executor) {
  return std::make_unique<CommandConnection>(executor);
}

}  // namespace ordeal::harness
