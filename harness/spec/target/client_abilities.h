// Tells before anything starts what each kind of client can ask of its target. Pure; any thread.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/spec/target/client_spec.h"
#include "harness/spec/target/target.h"
#include "workloads/workload.h"

namespace ordeal::harness {

// Why such a client cannot send the request `f` (read, write, delete, cas, increment, txn), as a part of a sentence:
// "cannot read in lease mode"; empty: it can. `read_mode` matters only for reads.
std::string why_not_able(const ClientSpec& client, const std::string& f, const std::string& read_mode);

// The name for why_not_able(): `f`, "delete" for a write of nil, or "cas-absent" for a cas that expects nil.
std::string request_name(const std::string& f, const checker::Value& value);

// The size to which the client can pad the value of a write, whatever the target accepts; 0: it cannot pad.
std::uint64_t padding_capacity(const ClientSpec& client);
// The same for both values of a cas.
std::uint64_t cas_padding_capacity(const ClientSpec& client);
// As why_not_able(), for a padded write.
std::string why_cannot_pad(const ClientSpec& client);

// For generated load: turns a cas that expects nil into a write if the client cannot send it.
workloads::Operation fitted_to(const ClientSpec& client, workloads::Operation operation);

// The read modes that the clients use: the workload's, or for `any` all modes that promise linearizable answers and
// that such clients support. For an adapter that was not asked (ClientSpec::reads) only the strictest mode is known.
std::vector<std::string> read_modes_of(const workloads::WorkloadSpec& workload, const ClientSpec& client);

// Why the target file rules out the workload, or a part of its mix; empty: it does not.
std::string why_excluded(const workloads::WorkloadSpec& workload, const Target& target);
// Whether an adapter runs all operations of the workload natively, so that it needs none of requests_of().
bool runs_natively(const workloads::WorkloadSpec& workload, const ClientSpec& client);

// Why the target's clients cannot run the workload with values that are padded to `value_bytes`; empty: they can.
std::string why_unsupported(const workloads::WorkloadSpec& workload, const Target& target, std::uint64_t value_bytes);

}  // namespace ordeal::harness
