name: empty-log-votes
description: A node whose snapshot has replaced its whole log does not vote for an outdated candidate
nodes: 3
extra-args: {nuraft: [--snapshot-entries=1, --log-tail=0]}
steps:
  - await: {leader: L, followers: [F, G]}
  - invoke: {at: L, write: 1}
  - await: {caught-up: [F, G], with: L}
  - kill: G
  - invoke: {at: L, write: 2}
  - await: {needs: F.log_base == L.last_log_index}
  - kill: L
  - start: G
  - await: {leader: M, not: L}
  - invoke: {at: M, read: linearizable, sees: 2}
