# L transfers the leadership and receives nothing more from the voters. Only the learner responds to its heartbeats.
name: learner-confirms-no-read
description: A learner's heartbeat response does not confirm a read
nodes: 3
spares: 1
knobs: {timing: slow}
steps:
  - await: {leader: L, followers: [A, B]}
  - member: {add: n4, at: L}
  - invoke: {at: L, write: 1}
  - await: {caught-up: [A, B, n4], with: L}
  - sleep: 300ms
  - drop: {as: apart, from: [A, B], to: [L, n4]}
  - transfer: {from: L, to: A, expect: any, within: 50ms}
  - await: 'A.role == "leader"'
  - invoke: {at: A, write: 2, needs: ok}
  - invoke: {by: s, at: L, read: linearizable, expect: [ok, fail, info], timeout: 1s}
  - heal: all
