# One AppendEntries brings L two new voters and replaces its uncommitted entry. Ratis first adopts the new configuration,
# and then the truncation removes it again. So L takes itself and N for a majority, although there are five voters.
name: forgotten-members
description: A follower keeps the configuration that arrives with the entries that replace its own
nodes: 3
spares: 2
steps:
  - await: {leader: L, followers: [F, G]}
  - invoke: {at: L, write: 1, timeout: 10s}
  - cut: {as: deposed, between: L, and: [F, G]}
  - invoke: {at: L, key: doomed, write: 1, timeout: 500ms, expect: [fail, info]}
  - kill: L
  - await: {leader: M, followers: N, not: L}
  - member: {add: n4, at: M}
  - member: {promote: n4, at: M}
  - member: {add: n5, at: M}
  - member: {promote: n5, at: M}
  - heal: deposed
  - start: L
  - await: {that: L.commit_index >= M.commit_index, within: 30s}
  - cut: {as: split, between: [L, N], and: [M, n4, n5]}
  - await: {that: 'L.role == "leader"', within: 15s, may-not-happen: yes}
  - invoke: {at: L, write: 2, timeout: 5s, expect: [ok, fail, info]}
  - invoke: {at: M, write: 3, timeout: 5s}
  - invoke: {at: L, read: linearizable, timeout: 5s, expect: [ok, fail, info]}
