# etcd does not write a commit index that has only grown. A forced recovery after a crash then drops log entries that
# the database has applied. The survivor keeps their keys, but new members replay the log and never get them.
# Expected with --target etcd: invalid with 3.4.23, and valid with 3.7.5 (https://github.com/etcd-io/etcd/pull/20055).
name: recovery-drops-entry
description: New members get every key that the survivor of a forced recovery holds
nodes: 3
steps:
  - await: {leader: L, followers: F}
  - bulk: {at: L, writes: 8, keys: 8, concurrency: 1}
  - sleep: 300ms  # until the database has committed its batch
  - kill: [n1, n2, n3]
  - recover: L
  - member: {add: F, at: L}
  - member: {promote: F, at: L}
