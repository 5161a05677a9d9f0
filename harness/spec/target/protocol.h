// The protocols in which a target file can describe requests, and the statuses of their responses. Pure; any thread.
//
//   http    the HTTP status                  grpc   the status code
//   resp    resp_ok, resp_error, resp_nil    cli    the exit status
//   lines   always 0

#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "harness/spec/target/client_templates.h"

namespace ordeal::harness {

inline constexpr std::array all_protocols{Protocol::http, Protocol::resp, Protocol::lines, Protocol::grpc,
                                          Protocol::cli};

inline constexpr int resp_ok = 0, resp_error = 1, resp_nil = 2;

// The value of `client`, which is also the name of its section.
std::string_view protocol_name(Protocol protocol);

// Indexed by status. Empty: the protocol's statuses are plain numbers.
std::vector<std::string_view> status_names(Protocol protocol);

bool is_success(Protocol protocol, int status);

// For messages: "HTTP 503", "RESP error", "gRPC NOT_FOUND", "exit 1", "line".
std::string status_label(Protocol protocol, int status);

}  // namespace ordeal::harness
