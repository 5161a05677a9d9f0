// Ways to ask a node something, as a target's YAML describes them, and what is asked like that. Plain values; any
// thread.
//
// Strings are templates: see target_variables.h.

#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/spec/target/access.h"

namespace ordeal::harness {

// An HTTP request to a node.
struct RequestTemplate {
  std::string method = "POST";
  std::string url;
  std::string body{};  // JSON; empty: none
  std::vector<HeaderTemplate> headers{};
  bool operator==(const RequestTemplate&) const = default;
};

// One of three ways: an HTTP request, whose answer is the body; a TCP connection, whose answer is what comes until the
// node closes it or is silent for a while; or a command, whose answer is its output if the exit status is 0.
struct ProbeSpec {
  enum class Way : std::uint8_t { http, tcp, command, resp, grpc, adapter };
  Way way = Way::http;
  RequestTemplate request{.method = "GET", .url = {}};
  std::string address{};               // for tcp: "${ip}:2181"
  std::string send{};                  // for tcp: what is sent at once; empty: being connected is answer enough
  std::vector<std::string> command{};  // runs in the node's namespaces and folder, with its environment
  // An adapter receives `command` in a request of its own.
  // RESP sends `command` to `address`. gRPC sends `request.body` to the method `request.url` at `address`.
  std::string proto{};  // for grpc: the file that defines the service; empty: ask the server by reflection
  bool operator==(const ProbeSpec&) const = default;
};

// A response with which the system may keep rejecting a legal request.
struct Refusal {
  std::string message{};
  bool needs_quorum_at_risk = false;  // only while the healthy voters would be no majority with one more voter
  bool operator==(const Refusal&) const = default;
};

// Something that a node is asked to do. It is done if the node answers, over HTTP with a status from 200 to 299.
struct ChangeRequest {
  ProbeSpec question;
  std::string matches{};  // a regular expression that the answer must contain, too; empty: any answer will do
  std::vector<Refusal> refusals{};
  bool operator==(const ChangeRequest&) const = default;
};

// A GET.
inline ProbeSpec probe_at(std::string url) {
  ProbeSpec question;
  question.request.url = std::move(url);
  return question;
}

struct ReadyProbe {
  ProbeSpec question;
  int status = 200;       // only for http
  std::string matches{};  // a regular expression to find in the answer; empty: any answer will do
  bool operator==(const ReadyProbe&) const = default;
};

// How to find out whether a node leads. If several claim to lead, the one with the largest term is believed.
struct LeaderProbe {
  ProbeSpec question;
  // First way: the answer is JSON, and the node leads if `field` has the value `equals`, or the value of
  // `equals_field`. A name that begins with a slash is a JSON pointer: /header/raft_term.
  std::string field{};
  std::string equals{};
  std::string equals_field{};
  std::string term_field{};  // empty: the node does not report its term
  // Second way: the node leads if its answer matches this regular expression. Its first group, if any, is the term.
  std::string matches{};
  bool operator==(const LeaderProbe&) const = default;
};

// A value that a setup step takes from its response.
struct Capture {
  std::string name;
  std::string field{};    // a JSON field or pointer, or ...
  std::string matches{};  // ... a regular expression whose first group is the value
  bool secret = true;
  bool operator==(const Capture&) const = default;
};

// A step that is needed to form a cluster of the nodes. It is repeated until it succeeds.
struct SetupStep {
  enum class When : std::uint8_t { before_start, first_ready, all_ready, each_start };
  When when = When::all_ready;
  bool at_each = false;  // at every node, one after the other; false: only at the first
  ProbeSpec question;
  int status = 0;         // only for http; 0: any status from 200 to 299
  std::string matches{};  // as in ReadyProbe
  std::chrono::nanoseconds within = std::chrono::seconds(10);
  std::vector<Capture> captures{};
  bool skips_first = false;  // with `at_each`: not at the server with the number 1
  std::string role{};        // limits the step to the nodes of this role
  bool operator==(const SetupStep&) const = default;
};

// A file that must be written before a node starts.
struct NodeFile {
  std::string path;  // absolute, or relative to the node's folder
  std::string text;
  bool each_start = false;  // before each start; false: only before the first
  bool operator==(const NodeFile&) const = default;
};

// How to find out which version of the target is installed.
struct VersionProbe {
  std::vector<std::string> command;
  std::string pattern;  // a regular expression whose first group is the version
  std::string at_least;
  bool operator==(const VersionProbe&) const = default;
};

}  // namespace ordeal::harness
