// Asks a node a question: over HTTP, over TCP, or by a command that runs where the node runs.

#pragma once

#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "harness/cluster/sandbox/sandbox.h"
#include "harness/spec/target/probe_spec.h"

namespace ordeal::harness {

class Adapter;
class HttpConnection;
class TlsContext;

struct ProbeUrl {
  std::string address;  // "10.77.0.1:8100"
  std::string target;   // "/status"
  bool tls = false;
};

// Parses "http://10.77.0.1:8100/status". Throws ClusterError, saying what is wrong.
ProbeUrl parse_probe_url(const std::string& url);

struct ProbeResponse {
  int status = 0;  // 0: no response
  std::string body{};
  std::string error{};   // why there was no response: "connection refused", "no response within 300 ms", ...
  bool refused = false;  // nobody listens there, so the node does not run
};

struct NodeProbe {
  ProbeSpec question;                // with the node's values filled in
  std::filesystem::path executable;  // only for a command
  SandboxNode node;
  std::filesystem::path folder;
  std::map<std::string, std::string> environment;
  // For a node on another machine: runs a command there, if it names the node's folder. Other commands run here, beside
  // the target's file, and reach the node by its address.
  std::function<boost::asio::awaitable<ProbeResponse>(const NodeProbe&, std::chrono::milliseconds)> elsewhere{};
  std::shared_ptr<const TlsContext> tls{};  // required for https:// and tls://
  std::shared_ptr<Adapter> adapter{};
  std::string endpoint{};  // for the adapter
};

bool uses_tls(const ProbeSpec& question);

// Throws ClusterError if the question's address is invalid, and says what is wrong.
void require_askable(const ProbeSpec& question);

// The status of a question by TCP or by a command is 200 if it was answered. For TCP that means: the connection was
// made, and if something was sent, something came back. For a command: its exit status was 0. The body is what was
// received, or what the command wrote to standard output and error. For RESP and gRPC it is 500 after an error
// response, and otherwise 200. Never throws.
//
// An HTTP request uses a connection of its own, unless `kept` is given: then it uses that connection, creates it if
// necessary, and leaves it open. The arguments must live until the return.
boost::asio::awaitable<ProbeResponse> ask(const NodeProbe& question, std::chrono::milliseconds within,
                                          std::unique_ptr<HttpConnection>* kept = nullptr);
ProbeResponse ask_and_wait(const NodeProbe& question, std::chrono::milliseconds within);  // blocks the calling thread

// Why the answer is not the wanted one; empty: it is. `status` 0 accepts 200 to 299. `matches`: a regular expression
// that the body must contain; empty: any body. The reason quotes `shown_body` if it is given, and otherwise the body.
std::string why_not(const ProbeResponse& answer, int status, const std::string& matches,
                    const std::string& shown_body = {});
inline constexpr std::size_t shown_response_bytes = 1000;

// In words: "GET http://10.77.0.1:8100/status", "connecting to 10.77.0.1:2181", "redis-cli ping".
std::string as_said(const ProbeSpec& question);
std::string with_body(const ProbeSpec& question);  // as_said(), followed by the body of an HTTP request

}  // namespace ordeal::harness
