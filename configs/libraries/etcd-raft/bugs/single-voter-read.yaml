# A sole voter serves ReadIndex from its commit index before it has committed an entry of its term. After a restart, that
# index can be old, because it needs no sync. With `appends: synchronous`, the commit precedes any read, and this passes.
# An open pull request describes this: https://github.com/etcd-io/raft/pull/105
name: single-voter-read
description: A sole voter that has restarted serves no stale read
nodes: 1
steps:
  - await: {leader: L}
  - invoke: {at: L, write: 1}
  - invoke: {at: L, write: 2}
  - kill: L
  - start: L
  - slow-disk: {as: slow, nodes: L, delay: 300ms}
  - await: {leader: M}
  - invoke: {at: M, read: linearizable, sees: 2}
