// What an answer of etcd's JSON gateway means for an operation. Pure; any thread.
//
// etcd names its errors in the field "message". A refused change is a definite fail only if the source of etcd (3.4)
// returns the error before the change is proposed to Raft, or if Raft dropped the proposal:
//
//   message, after "etcdserver: "            change  why
//   no leader                                fail    of a request that requires a leader, checked before it is handled
//   too many requests                        fail    more entries wait to be applied than are allowed; not proposed
//   not capable                              fail    the cluster's version is not known yet; not handled
//   rpc not supported for learner            fail    not handled
//   key is not provided                      fail    the request is checked before it is proposed,
//   too many operations in txn request       fail    and so here,
//   duplicate key given in txn request       fail    here,
//   request is too large                     fail    and here
//   mvcc: required revision ... compacted    fail    a transaction checks its reads before it writes
//   raft proposal dropped (no prefix)        fail    the node knows no leader, or hands the leadership over right now
//   request timed out (all four of them)     info    it was proposed and may be committed later
//   leader changed, server stopped           info    the same
//   mvcc: database space exceeded            info    also returned for a change that was applied and exceeded the quota
//   anything else                            info
//
// A read changes nothing, so every error of a read is a fail (classify.h). A transaction whose comparison failed was
// evaluated in the order of the log, so that is a mismatch. The gateway omits values that are zero, false or empty.

#pragma once

#include <string>

#include "harness/cluster/clients/client.h"
#include "harness/transport/http_message.h"

namespace ordeal::harness {

struct EtcdError {
  std::string name;       // its name in the history: "no-leader", "timeout"
  bool definite = false;  // the change certainly did not and will not take effect
  bool operator==(const EtcdError&) const = default;
};

// For the text of the field "message". One that is not in the table becomes the name itself, and is not definite.
EtcdError etcd_error(const std::string& message);

// For a read, write or cas of one key, or a transaction without conditions.
Outcome etcd_outcome(const workloads::Operation& operation, const HttpResult& answer, Revisions* of_read = nullptr);

// nullopt: the response is an error, invalid or incomplete.
std::optional<KeyRange> etcd_range(const HttpResult& answer);

}  // namespace ordeal::harness
