// Encodes commands and decodes replies of the Redis serialization protocol, version 2. Pure; any thread.
//
//   reply                       status       body
//   +OK, $2 OK, :7              resp_ok      OK, OK, 7
//   *2 :1 $-1                   resp_ok      [1,null]
//   $-1, *-1                    resp_nil
//   -MOVED 0 10.77.0.2:6379     resp_error   MOVED 0 10.77.0.2:6379

#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/transport/http_message.h"

namespace ordeal::harness {

std::string encode_resp(const std::vector<std::string>& command);

// Removes the first reply from `input`. nullopt: it is incomplete. A malformed one is the transport error "bad-answer".
std::optional<HttpResult> take_resp_reply(std::string& input);

}  // namespace ordeal::harness
