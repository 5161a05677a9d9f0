name: restore-sessions
description: A node that restarts from a snapshot has the same state as the others
workload: counter
knobs: {snapshots: always}
steps:
  - await: {leader: L, followers: [F, G]}
  - invoke: {at: L, increment: 1, session: early, serial: 1}
  - invoke: {at: L, increment: 1, session: late, serial: 1}
  - invoke: {at: L, increment: 1, session: late, serial: 2}
  - invoke: {at: L, increment: 1, session: late, serial: 3}
  - sleep: 1s
  - kill: F
  - start: F
  - sleep: 2s
