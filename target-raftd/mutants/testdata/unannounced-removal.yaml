# L commits the removal of B, and cannot say so. It appends the removal of A, restarts, and leads alone. If A and B still
# use the first configuration, they elect a second leader. That one serves no client, so use --target raftd-events.
name: unannounced-removal
description: A node uses the latest configuration in its log, although it does not know that it is committed
mutants: [config-on-commit-only]
steps:
  - await: {leader: L, followers: [A, B]}
  - invoke: {at: L, write: 1}
  - await: {caught-up: [A, B], with: L}
  - delay: {as: slow, from: [A, B], to: L, by: 100ms}
  - member: {remove: B, at: L, expect: any, within: 30ms}
  - drop: {as: mute, from: L, to: [A, B]}
  - sleep: 100ms
  - member: {remove: A, at: L, expect: any, within: 30ms}
  - cut: {as: alone, between: L, and: [A, B]}
  - kill: L
  - start: L
  - sleep: 2s
  - invoke: {at: L, write: 2, expect: [ok, fail, info]}
  - invoke: {at: A, read: linearizable, expect: [ok, fail, info]}
  - heal: all
