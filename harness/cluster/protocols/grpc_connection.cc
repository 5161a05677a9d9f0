// gRPC, through grpc_gateway.py, which describes the messages between the two. As a separate program it keeps Protocol
// Buffers and HTTP/2 out of the dependencies of those who do not use gRPC.

#include <fmt/format.h>

#include <boost/json/serialize.hpp>
#include <filesystem>
#include <stdexcept>
#include <system_error>

#include "harness/cluster/nodes/cluster_error.h"
#include "harness/cluster/protocols/connection.h"
#include "harness/record/redaction/printable.h"
#include "harness/text/embedded_file.h"
#include "harness/text/json_field.h"
#include "harness/transport/tls.h"
#include "harness/transport/transport.h"
#include "os/process.h"

namespace ordeal::harness {
namespace {

// One gateway serves all threads. It exits when this process does, because its standard input ends.
class GrpcGateway {
 public:
  static const GrpcGateway& instance() {
    static const GrpcGateway gateway;
    return gateway;
  }

  std::string address() const { return as_text(field_of(greeting_, "address")); }
  std::string token() const { return as_text(field_of(greeting_, "token")); }

  std::string last_error() const {
    const std::string log = without_final_newlines(errors_.read_at(0, errors_.size()));
    return printable(log.substr(log.rfind('\n') + 1));
  }

 private:
  // The distribution's packages are visible only to its own Python, and those from pip only to the one on PATH.
  GrpcGateway() {
    if (start("/usr/bin/python3") || start("python3")) return;
    throw ClusterError(
        fmt::format("gRPC needs Python 3 with the modules h2 and protobuf: {}; on Debian, run: apt-get install "
                    "python3-h2 python3-protobuf protobuf-compiler",
                    last_error()));
  }

  bool start(const std::string& python) {
    os::Pipe output;
    try {
      process_.emplace(os::Command{.arguments = {python, "-c", std::string(embedded_file("grpc_gateway.py").text)},
                                   .directory = "/",  // Python imports from its working directory
                                   .input = input_.read_end.get(),
                                   .output = output.write_end.get(),
                                   .errors = errors_.get()});
    } catch (const std::system_error& error) {
      errors_.write_all(fmt::format("{}: {}\n", python, error.code().message()));
      return false;
    }
    output.write_end.close();
    greeting_ = json_or_null(output.read_end.read_rest());
    return greeting_.is_object();
  }

  os::Pipe input_;
  os::Descriptor errors_ = os::memory_file();
  std::optional<os::Process> process_;
  boost::json::value greeting_;
};

class GrpcConnection final : public ProtocolConnection {
 public:
  GrpcConnection(const std::string& address, const boost::asio::any_io_executor& executor, const TlsContext* tls,
                 const std::string& proto)
      : lines_(line_connection(gateway_.address(), executor, nullptr, "\n")) {
    const auto absolute = [](const std::string& path) {
      return path.empty() ? path : std::filesystem::absolute(path).string();
    };
    call_ = {{"token", gateway_.token()}, {"address", address}, {"proto", absolute(proto)}};
    if (tls == nullptr) return;
    const TlsOptions& options = tls->options();
    call_["tls"] = {{"ca", absolute(options.ca_file)},
                    {"cert", absolute(options.cert_file)},
                    {"key", absolute(options.key_file)},
                    {"verify", options.verify},
                    {"server_name", options.server_name}};
  }

  boost::asio::awaitable<HttpResult> exchange(const ProtocolRequest& request,
                                              std::chrono::nanoseconds timeout) override {
    const ProtocolRequest call = encode(request.message, timeout);
    const HttpResult line = co_await lines_->exchange(call, timeout);
    co_return decode(line);
  }

 private:
  ProtocolRequest encode(const HttpRequest& message, std::chrono::nanoseconds timeout) {
    // The gateway gives up a little earlier, so that it can still report that it could not connect.
    const auto deadline = std::chrono::steady_clock::now() + timeout - timeout / 50;
    call_["deadline"] = std::chrono::duration<double>(deadline.time_since_epoch()).count();
    call_["method"] = message.target;
    call_["body"] = message.body;
    call_["one_shot"] = message.one_shot;
    boost::json::object& metadata = call_["metadata"].emplace_object();
    for (const auto& [name, value] : message.headers) metadata[name] = value;
    return {.message = {.target = {}, .body = boost::json::serialize(call_)}};
  }

  HttpResult decode(const HttpResult& line) const {
    if (line.transport_error.ends_with("timeout") || line.transport_error == "bad-answer") return line;
    if (line.reach != Reach::answered) {
      throw ClusterError(fmt::format("the gRPC gateway failed ({}): {}", line.transport_error, gateway_.last_error()));
    }
    const boost::json::value result = json_or_null(line.body);
    if (const auto mistake = string_field(result, "invalid"))
      throw ClusterError("invalid gRPC request: " + printable(*mistake, 1000));
    HttpResult response{.reach = Reach::answered, .body = as_text(field_of(result, "body"))};
    if (const auto error = string_field(result, "error")) {
      response.reach = result.at("sent").as_bool() ? Reach::sent : Reach::unsent;
      response.transport_error = *error;
    } else {
      response.status = result.at("status").to_number<int>();
    }
    return response;
  }

  const GrpcGateway& gateway_ = GrpcGateway::instance();
  std::unique_ptr<ProtocolConnection> lines_;
  boost::json::object call_;
};

}  // namespace

std::unique_ptr<ProtocolConnection> grpc_connection(const std::string& address,
                                                    const boost::asio::any_io_executor& executor, const TlsContext* tls,
                                                    const std::string& proto) {
  if (!is_socket_address(address)) {
    throw std::invalid_argument(
        fmt::format("endpoint '{}': expected an IP address and a port, such as 10.77.0.1:50051", address));
  }
  return std::make_unique<GrpcConnection>(address, executor, tls, proto);
}

}  // namespace ordeal::harness
