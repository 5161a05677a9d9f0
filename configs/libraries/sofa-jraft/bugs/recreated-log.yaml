# L installs a snapshot that conflicts with its log, so the library destroys the directory of the log and creates it again.
# Nothing syncs its parent, and a power failure takes the new log away. With `directory-sync: journaled`, this passes.
name: recreated-log
description: An entry that follows an installed snapshot survives a power failure
knobs: {snapshots: always, timing: fast}
steps:
  - await: {leader: L, followers: [F, G]}
  - invoke: {at: L, write: 1, timeout: 10s}
  - cut: {as: deposed, between: L, and: [F, G]}
  - bulk: {at: L, writes: 16, concurrency: 16, timeout: 500ms}
  - await: {leader: M, followers: N, not: L}
  - bulk: {at: M, writes: 7, concurrency: 1}
  - kill: L
  - heal: deposed
  - start: L
  - await: {that: L.commit_index >= M.commit_index, within: 30s}
  - cut: {as: behind, between: M, and: N}
  - invoke: {at: M, write: 2, timeout: 10s, needs: ok}
  - kill: M
  - power-failure: {as: outage, nodes: L}
  - heal: outage
  - await: {leader: O, not: M}
  - invoke: {at: O, read: linearizable, timeout: 10s, sees: 2}
