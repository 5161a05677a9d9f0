// Checks append-only logs, such as the partitions of Kafka. Pure; one thread at a time.
//
// The idea: values are unique within a log, and every response pairs values with offsets. All pairs together must be a
// one-to-one mapping, which is the log. No search is needed, so the check keeps two hash tables per log.
//
//   send a -> offset 0     send b -> offset 1     poll -> [0 a] [1 c]     inconsistent offsets: 1 holds b and c
//   send a -> offset 0     send b -> offset 1     poll -> [1 b]           lost record, unless another poll returns a
//
// Offsets may have gaps. A consumer that jumps from 3 to 7 has skipped a record only if some response shows one in
// between, perhaps much later. So the check remembers each distinct jump, and examines it at the end.
//
// A poll starts at its `from`, or else where its process stopped. That position is unknown after an `assign` without
// the key or with a seek, and in a history with `subscribe`, where consumers are rebalanced.

#pragma once

#include <memory>

#include "checker/event_check.h"

namespace ordeal::checker {

// How to treat acknowledged records beyond the last polled offset, which may be lost or merely late.
enum class UnseenRecords : std::uint8_t {
  checked,  // a violation if a poll after the last send found nothing more, and otherwise unknown
  ignored   // the caller waits for them itself
};

// Its observe() throws MalformedHistory. A history with transactions is never valid.
std::unique_ptr<ObjectCheck> log_check(UnseenRecords unseen);

}  // namespace ordeal::checker
