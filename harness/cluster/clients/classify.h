// Decides whether an attempt at an operation counts as ok, fail or info. Nothing else decides that. Pure; any thread.
//
// The question is always: could the request still take effect, now or later? If that cannot be ruled out, a change
// counts as info. A wrong info costs the checker time; a wrong fail would accuse a correct target.
//
//   what happened                                      read               write, cas
//   not connected, or no byte of the request left      fail               fail
//   sent, then reset, closed, timeout, half an answer  fail               info
//   2xx, the body says what it should                  ok                 ok
//   2xx, the body is not understood                    fail bad-answer    info bad-answer
//   404 "not_found"                                    ok, value nil      as every other refusal
//   409 "mismatch", definite                           fail               cas: fail mismatch
//   any other status, definite                         fail               fail
//   any other status, not definite or not said         fail               info
//
// A read changes nothing, so one without an answer can be treated as if it had never been sent: fail, never info.
// "mismatch" is more than a refusal, since the checker concludes from it that the value was not the expected one. So it
// is used only for a cas that was really evaluated.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "checker/event.h"
#include "harness/transport/http_message.h"
#include "workloads/generator.h"

namespace ordeal::harness {

enum class OperationKind : std::uint8_t { read, write, cas };  // write: every change that is not a cas

// "read", "watch" and "poll" are reads, "cas" and "cas-all" are cas, and every other name may stand for a change.
OperationKind operation_kind(const std::string& f);

struct Attempt {
  OperationKind kind = OperationKind::write;
  Reach reach = Reach::sent;
  // Unless it was answered: "refused", "connect-timeout", "timeout", "reset", "closed", ...
  std::string transport_error;
  int status = 0;                // if it was answered
  bool body_understood = false;  // for a 2xx: the body contains what an answer to this operation must contain
  // For other statuses: whether the target says that it certainly did not and will not happen.
  std::optional<bool> definite;
  std::string code;  // for other statuses: the target's name of the error; empty: none
};

struct Classification {
  checker::EventType type = checker::EventType::info;  // ok, fail or info
  std::string error;                                   // empty for ok, never for fail and info
  bool operator==(const Classification&) const = default;
};

Classification classify(const Attempt& attempt);

// classify() for a response. `result` is the value of the operation if it is ok; nullopt: the body is not understood.
workloads::Outcome classify_response(const workloads::Operation& operation, const HttpResult& answer,
                                     std::optional<checker::Value> result, std::optional<bool> definite = {},
                                     std::string code = {});

// The outcome after a reply that no correct system gives. Nothing in such a reply can be trusted, so a change is info.
// `kind` names it in the history and in the fingerprint; `reply` describes it and must not be empty.
workloads::Outcome impossible_outcome(const workloads::Operation& operation, std::string kind, std::string reply);
inline constexpr const char* impossible_reply = "impossible-reply";  // the kind, unless a better one is known

}  // namespace ordeal::harness
