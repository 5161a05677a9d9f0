# L resends a batch with more entries than before. F recognizes its first index, and acknowledges it without storing the rest.
name: resent-batch
description: A follower stores every entry that it acknowledges, even if it is still writing an earlier copy of the first
nodes: 3
steps:
  - await: {leader: L, followers: [F, G]}
  - invoke: {at: L, write: 1}
  - sleep: 1s  # Ratis commits a metadata entry after the write
  - cut: {as: behind, between: G, and: [L, F]}
  - slow-disk: {as: slow, nodes: F, delay: 1500ms}
  - send: {as: A, at: L, key: a, write: 1, timeout: 5s}
  - sleep: 100ms
  - send: {as: B, at: L, key: b, write: 1, timeout: 5s}
  - sleep: 100ms
  - drop: {as: lost, from: L, to: F}
  - send: {as: W, at: L, write: 2, timeout: 5s}
  - sleep: 50ms
  - packets: {as: reset, kind: reset, from: L, to: F, period: 30s}
  - heal: lost
  - receive: {to: W, expect: [ok, fail, info]}
  - kill: L
  - receive: {to: A, expect: [ok, fail, info]}
  - receive: {to: B, expect: [ok, fail, info]}
  - heal: [slow, behind, reset]
  - await: {leader: M, not: L, within: 20s}
  - invoke: {at: M, read: linearizable}
