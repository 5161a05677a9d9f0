// Gives a client the TLS settings, headers and captured values for its node. Any thread.

#pragma once

#include <string>
#include <string_view>

#include "harness/cluster/clients/client.h"
#include "harness/cluster/nodes/cluster_access.h"

namespace ordeal::harness {

inline ConnectionOptions connection_options(const ClientOptions& options) {
  const auto access = options.client.access;
  if (!access) return {.pipelines = options.pipelines};
  return {.tls = access->tls().endpoint ? access->tls_context() : nullptr,
          .headers = [access, node = options.node] { return encoded_headers(access->headers(node)); },
          .pipelines = options.pipelines};
}

// `variable` begins with captured_prefix. The value may change whenever the node starts.
inline std::string captured_value(const ClientOptions& options, std::string_view variable) {
  const auto& access = options.client.access;
  return access ? access->captured(options.node, std::string(variable.substr(captured_prefix.size()))).value_or("")
                : "";
}

}  // namespace ordeal::harness
