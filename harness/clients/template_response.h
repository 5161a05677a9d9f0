// What an answer means according to the patterns in the target's file (config/client_templates.h). Pure; any thread.
//
//   the first pattern that matches          decides
//   none, 2xx, and no pattern says ok       ok; for a read only if the value is a text or a whole number
//   none, 2xx, but some pattern says ok     not understood: a change is info, a read a fail
//   none, and 301, 302, 307 or 308          a fail "not-leader", if it says where to go (redirected_client.h)
//   none, and any other status              not understood, named "http-503"
//
// So an answer that the file does not describe never accuses a target. Only `fail`, `not-leader`, `mismatch`,
// `absent` and `impossible` can, and these must be written down.

#pragma once

#include "harness/clients/client.h"
#include "harness/config/client_templates.h"
#include "harness/http/http_message.h"

namespace ordeal::harness {

// For a read, write or cas of one key.
Outcome template_outcome(const workloads::Operation& operation, const OperationTemplate& request,
                         const HttpAnswer& answer);

// The value at the pointer in a JSON body, as a person would write it: 7, "7" and true become 7, 7 and true. nullopt:
// there is none, or it is null.
std::optional<std::string> text_at(const std::string& body, const std::string& pointer);

}  // namespace ordeal::harness
