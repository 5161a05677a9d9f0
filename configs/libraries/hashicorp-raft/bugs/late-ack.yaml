name: late-ack
description: A delayed heartbeat response does not confirm a later read
nodes: 3
knobs: {timing: slow}
steps:
  - await: {leader: L, followers: [A, B]}
  - invoke: {at: L, write: 1}
  - await: {caught-up: [A, B], with: L}
  - sleep: 300ms
  - delay: {as: late, from: [A, B], to: L, by: 350ms}
  - transfer: {from: L, to: A, expect: any, within: 50ms}
  - await: 'A.role == "leader"'
  - invoke: {at: A, write: 2, needs: ok}
  - invoke: {by: s, at: L, read: linearizable, expect: [ok, fail, info], timeout: 1s}
  - heal: all
