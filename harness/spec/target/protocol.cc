#include "harness/spec/target/protocol.h"

#include <cstddef>

namespace ordeal::harness {

std::string_view protocol_name(Protocol protocol) {
  constexpr std::array names{"http", "resp", "lines", "grpc", "cli"};
  return names.at(static_cast<std::size_t>(protocol));
}

std::vector<std::string_view> status_names(Protocol protocol) {
  if (protocol == Protocol::resp) return {"ok", "error", "nil"};
  if (protocol != Protocol::grpc) return {};
  return {"OK",        "CANCELLED",      "UNKNOWN",           "INVALID_ARGUMENT",   "DEADLINE_EXCEEDED",
          "NOT_FOUND", "ALREADY_EXISTS", "PERMISSION_DENIED", "RESOURCE_EXHAUSTED", "FAILED_PRECONDITION",
          "ABORTED",   "OUT_OF_RANGE",   "UNIMPLEMENTED",     "INTERNAL",           "UNAVAILABLE",
          "DATA_LOSS", "UNAUTHENTICATED"};
}

bool is_success(Protocol protocol, int status) {
  return protocol == Protocol::http ? status >= 200 && status < 300 : status == 0;
}

std::string status_label(Protocol protocol, int status) {
  const std::vector<std::string_view> names = status_names(protocol);
  const auto index = static_cast<std::size_t>(status);
  const std::string name = index < names.size() ? std::string(names[index]) : std::to_string(status);
  switch (protocol) {
    case Protocol::http:
      return "HTTP " + name;
    case Protocol::resp:
      return "RESP " + name;
    case Protocol::grpc:
      return "gRPC " + name;
    case Protocol::cli:
      return "exit " + name;
    case Protocol::lines:
      break;
  }
  return "line";
}

}  // namespace ordeal::harness
