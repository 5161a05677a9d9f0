name: interrupted-snapshot
description: A leader survives a follower that has a longer log and restarts during the installation of a snapshot
nodes: 3
knobs: {snapshots: always}
steps:
  - await: {leader: L, followers: [F, G]}
  - invoke: {at: L, write: 1}
  - await: {caught-up: [F, G], with: L}
  - cut: {as: alone, between: L, and: [F, G]}
  - bulk: {at: L, writes: 30, concurrency: 30, timeout: 200ms}
  - await: {leader: M, not: L}
  - bulk: {at: M, writes: 8}
  - slow-disk: {as: slow, nodes: L, delay: 100ms}
  - heal: alone
  - await: {line: set receiving snapshot flag, in: L}
  - kill: L
  - heal: slow
  - start: L
  - await: {caught-up: L, with: M, within: 5s}
