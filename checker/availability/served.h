// Distinguishes a negative response from a lack of service. Pure; any thread.

#pragma once

#include "checker/event.h"

namespace ordeal::checker {

// The workload read the state and then sent no write: a lock is held, an account is empty, a queue is full.
inline bool was_declined(const Event& completion) {
  return completion.type == EventType::fail &&
         (completion.error == "taken" || completion.error == "insufficient" || completion.error == "full");
}

inline bool was_served(const Event& completion) {
  const bool is_negative = completion.error == "mismatch" || completion.error == "lease-expired";
  return completion.type == EventType::ok || (completion.type == EventType::fail && is_negative) ||
         was_declined(completion);
}

}  // namespace ordeal::checker
