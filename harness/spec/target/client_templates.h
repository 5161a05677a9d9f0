// The requests of a client that the target file describes, and the rules for its responses. Plain values; any thread.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace ordeal::harness {

enum class Protocol : std::uint8_t { http, resp, lines, grpc, cli };  // see protocol.h

// The keys that the target accepts (cluster/clients/key_mapping.h).
enum class KeyFormat : std::uint8_t { any, alphanumeric, integer };

// Where a value is in a response. If both are empty, the value is the whole body.
struct ResponseField {
  std::string pointer{};  // a JSON pointer, or ...
  std::string pattern{};  // ... a regular expression whose first group is the value
  bool operator==(const ResponseField&) const = default;
};

// A response matches if it satisfies every condition that is set.
struct ResponseRule {
  enum class Meaning : std::uint8_t {
    ok,
    fail,        // it certainly did not and will not take effect
    info,        // it is unknown whether it took effect
    mismatch,    // for a cas: it was evaluated, and the value was not the expected one
    absent,      // for a read or delete: the key does not exist
    not_leader,  // it was not done, because another node leads
    impossible,  // no correct system gives this response to the request
  } is = Meaning::ok;
  std::optional<int> status{};
  std::string text{};                   // must occur in the body; empty: no condition
  std::string field{};                  // a JSON pointer into the body; empty: no condition
  std::optional<std::string> equals{};  // the value that the field must have; nullopt: see `there`
  bool there = false;                   // true: the field must exist and not be null; false: it must be missing or null
  std::string error{};                  // the name of the fail or info in the history; empty: "http-503"
  std::string matches{};                // a regular expression that must match in the body; empty: no condition
  ResponseField leader{};               // for not_leader: the part that names the leader
  bool operator==(const ResponseRule&) const = default;
};

// `url` (a path below the endpoint), `body` and the values of `headers` may use ${key}, ${value}, ${expected} and
// ${version}, also in base64: ${key:base64}. In the url they are percent-encoded.
struct OperationTemplate {
  std::string method = "GET";
  std::string url;                       // for gRPC: /SERVICE/METHOD
  std::string body;                      // for lines: the request; for cli: standard input
  std::vector<std::string> arguments{};  // for RESP and cli: the command
  std::vector<std::pair<std::string, std::string>> headers;
  std::vector<ResponseRule> answers;  // the first one that matches decides
  // JSON pointers into a successful response, each with the text that it must have if it is there, such as ${key}.
  std::vector<std::pair<std::string, std::string>> echoes{};
  ResponseField value{};  // for a read; it must be a string or an integer
  bool base64 = false;    // for a read: the value is encoded in base64
  // For a cas: the version in the response to a read that is sent first; nullopt: no read is sent.
  std::optional<ResponseField> version{};
  bool operator==(const OperationTemplate&) const = default;
};

struct ClientTemplates {
  std::map<std::string, OperationTemplate> reads;  // by read mode; always contains "linearizable"
  OperationTemplate write;
  std::optional<OperationTemplate> cas;               // a cas that expects a value
  std::optional<OperationTemplate> cas_absent;        // a cas that expects that the key does not exist
  std::optional<OperationTemplate> erase{};           // `delete` in the target file
  std::map<std::string, OperationTemplate> leases{};  // grant, attach, renew and revoke; or none
  Protocol protocol = Protocol::http;
  KeyFormat keys = KeyFormat::any;
  std::string until = "\n";  // for lines: a regular expression that matches the end of a response
  bool reconnect = false;    // for lines: each request has a connection of its own
  std::string proto{};       // for gRPC: the file that defines the service; empty: ask the server by reflection
  bool operator==(const ClientTemplates&) const = default;
};

}  // namespace ordeal::harness
