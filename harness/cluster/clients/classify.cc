#include "harness/cluster/clients/classify.h"

#include <fmt/format.h>

#include <cassert>
#include <utility>

#include "harness/cluster/clients/client.h"

namespace ordeal::harness {
namespace {

using checker::EventType;

// For failures after which the operation may still take effect. That matters only for changes.
Classification indeterminate(OperationKind kind, std::string error) {
  return {kind == OperationKind::read ? EventType::fail : EventType::info, std::move(error)};
}

bool is_evaluated_cas(const Attempt& attempt) {
  return attempt.kind == OperationKind::cas && attempt.status == 409 && attempt.definite == true &&
         attempt.code == "mismatch";
}

// The name of a refusal in the history. "mismatch" is reserved for a cas that was evaluated.
std::string name_of_refusal(const Attempt& attempt) {
  if (is_evaluated_cas(attempt)) return "mismatch";
  if (attempt.code.empty() || attempt.code == "mismatch") return fmt::format("http-{}", attempt.status);
  return attempt.code;
}

Classification classify_answer(const Attempt& attempt) {
  if (attempt.status >= 200 && attempt.status < 300) {
    if (attempt.body_understood) return {EventType::ok, ""};
    return indeterminate(attempt.kind, "bad-answer");
  }
  if (attempt.kind == OperationKind::read && attempt.status == 404 && attempt.code == "not_found") {
    return {EventType::ok, ""};
  }
  if (attempt.definite == true) return {EventType::fail, name_of_refusal(attempt)};
  return indeterminate(attempt.kind, name_of_refusal(attempt));
}

}  // namespace

OperationKind operation_kind(const std::string& f) {
  if (checker::only_observes(f)) return OperationKind::read;
  if (f == "cas" || f == "cas-all") return OperationKind::cas;
  return OperationKind::write;
}

workloads::Outcome impossible_outcome(const workloads::Operation& operation, std::string kind, std::string reply) {
  assert(!reply.empty());
  // Checkers and workloads draw conclusions from these two names.
  if (kind.empty() || kind == "mismatch" || kind == not_leader) kind = impossible_reply;
  Classification classified = indeterminate(operation_kind(operation.f), std::move(kind));
  return {classified.type, operation.value, std::move(classified.error), std::move(reply)};
}

Classification classify(const Attempt& attempt) {
  if (attempt.reach == Reach::answered) return classify_answer(attempt);
  assert(!attempt.transport_error.empty());  // without an answer there must be a reason
  if (attempt.reach == Reach::sent) return indeterminate(attempt.kind, attempt.transport_error);
  return {EventType::fail, attempt.transport_error};
}

Outcome classify_response(const workloads::Operation& operation, const HttpResult& answer,
                          std::optional<checker::Value> result, std::optional<bool> definite, std::string code) {
  Classification classified = classify({.kind = operation_kind(operation.f),
                                        .reach = answer.reach,
                                        .transport_error = answer.transport_error,
                                        .status = answer.status,
                                        .body_understood = result.has_value(),
                                        .definite = definite,
                                        .code = std::move(code)});
  if (classified.type != EventType::ok) return {classified.type, operation.value, std::move(classified.error)};
  return {EventType::ok, std::move(result).value_or(checker::Nil{}), ""};  // only a 404 has no result
}

}  // namespace ordeal::harness
