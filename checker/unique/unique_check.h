// Two checks that something succeeds at most once. Pure; one thread at a time.
//
//   unique-ids   generate -> id. No two operations on the same key return the same id.
//   adya-g2      insert [key, [a, nil]] and insert [key, [nil, b]], as in Jepsen's G2 test. Each transaction inserts a
//                row only if a predicate read finds no row for the key. If both commit, each missed the other's row: a
//                cycle of anti-dependencies, which serializability forbids.
//
// Only operations that returned ok count.

#pragma once

#include <memory>

#include "checker/event_check.h"

namespace ordeal::checker {

// Their observe() throws MalformedHistory for an operation of another kind.
std::unique_ptr<ObjectCheck> unique_ids_check();
std::unique_ptr<ObjectCheck> adya_g2_check();

// Whether the value is [a, nil] or [nil, b], with or without a key in front.
bool is_g2_insert(const Value& value);

}  // namespace ordeal::checker
