# F is killed between the rename of a snapshot and the sync of its directory. Its next process builds on that snapshot.
name: unsynced-snapshot
description: A snapshot that a node has restored survives a power failure
nodes: 3
knobs: {snapshots: often, timing: fast}
steps:
  - await: {leader: L, followers: [F, G]}
  - invoke: {at: L, write: 1}
  - kill: {as: behind, nodes: F}
  - bulk: {at: L, writes: 60}
  - sleep: 500ms
  - kill: {as: crash, nodes: F, when: {file-operation: sync snapshots, at: F}}
  - heal: behind
  - await: {injected: crash}
  - kill: {as: leader, nodes: L}  # it would send the snapshot again
  - heal: crash
  - await: {leader: M, not: L}
  - invoke: {at: M, write: 2}
  - heal: leader
  - power-failure: {as: power, nodes: F}
  - heal: power
