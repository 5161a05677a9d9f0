# The removal of L is attempted and overwritten. L later leads, and takes a snapshot while the removal of B is pending.
name: undecided-removals
description: The member list of a node counts although an earlier step has tried to remove that node
knobs: {snapshots: often}
steps:
  - await: {leader: A, followers: [L, B]}
  - bulk: {at: A, writes: 35}
  - cut: {as: alone, between: A, and: [L, B]}
  - member: {remove: L, at: A, expect: no-response, within: 50ms}
  - await: {leader: M, not: A}
  - invoke: {at: M, write: 1}
  - heal: alone
  - await: {caught-up: [A, L, B], with: M}
  - transfer: {from: M, to: A}
  - transfer: {from: A, to: L}
  - invoke: {at: L, write: 2}
  - await: {caught-up: [A, B], with: L}
  - delay: {as: slow, from: [A, B], to: L, by: 150ms}
  - bulk: {at: L, writes: 30, concurrency: 30, timeout: 40ms}
  - drop: {as: mute, from: L, to: [A, B]}
  - member: {remove: B, at: L, expect: no-response, within: 250ms}
  - kill: L
  - await: {leader: N, not: L}
  - invoke: {at: N, write: 3}
  - heal: [slow, mute]
  - start: L
  - await: {caught-up: L, with: N}
  - await: {same-members: [L, A, B], within: 1s}
