// Reads the streams of changes to which an operation `watch` listens for a while (workloads/watch.h). Pure; any thread.
//
//   raftd   {"revision":814,"key":"3","value":"5","previous":null}       one line for each change
//   etcd    {"result":{"events":[{"kv":{"mod_revision":"814",...}}]}}    one line for some revisions; texts in base64
//
// Both become [[814, "3", 5, nil]]. A line or revision that is incomplete when the client stops listening is left out.
// So are changes of the keys that ordeal writes beside the workload. If they took all of the time or space, the outcome
// is workloads::watch_backlog.

#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "harness/cluster/clients/client.h"
#include "harness/transport/http_message.h"

namespace ordeal::harness {

enum class WatchDialect : std::uint8_t { raftd, etcd };

// How long the operation listens, and whether it can stop: it has heard the revision that it waits for, or very much.
std::chrono::nanoseconds listening_of(const workloads::Operation& watch, std::chrono::nanoseconds timeout);
bool is_enough(const workloads::Operation& watch, const std::string& heard, WatchDialect dialect);

Outcome watch_outcome(const workloads::Operation& watch, const HttpResult& answer, WatchDialect dialect);

// The same for changes that were parsed already. Each is [revision, key, value, previous value], with the key as text.
Outcome watch_outcome(const workloads::Operation& watch, checker::List changes);

}  // namespace ordeal::harness
