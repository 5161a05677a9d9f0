// Classifies a response by the rules in the target file (spec/target/client_templates.h). Pure; any thread.
//
// The first rule that matches decides. If none does:
//
//   a successful status, and no rule says ok     ok; for a read only if the value is a string or a number
//   a successful status, but a rule says ok      "bad-answer": info for a change, fail for a read
//   HTTP 301, 302, 307 or 308 with a Location    fail "not-leader" (redirected_client.h)
//   any other status                             info for a change, fail for a read, named like "http-503"
//
// So an error that the file does not describe never accuses a target. Only `fail`, `not-leader`, `mismatch`, `absent`
// and `impossible` can, and these need a rule.

#pragma once

#include "harness/cluster/clients/client.h"
#include "harness/spec/target/client_templates.h"
#include "harness/transport/http_message.h"

namespace ordeal::harness {

// For a read, write or cas of one key.
Outcome template_outcome(Protocol protocol, const workloads::Operation& operation, const OperationTemplate& request,
                         const HttpResult& answer);

// The new path and query, if no rule matches and the response redirects the request for `target` within the node.
std::optional<std::string> local_redirect(const OperationTemplate& request, const HttpResult& answer,
                                          const ClientOptions& client, const std::string& target);

// The part of a not-leader response that may name the leader. A node's number becomes its name.
std::string leader_hint_in(const OperationTemplate& request, const HttpResult& answer);

// JSON values appear as a person would write them: 7, "7" and true become 7, 7 and true. nullopt: missing or null.
std::optional<std::string> text_at(const std::string& body, const ResponseField& field);

// For messages: "HTTP 503 no leader".
std::string response_text(Protocol protocol, const HttpResult& answer);

}  // namespace ordeal::harness
