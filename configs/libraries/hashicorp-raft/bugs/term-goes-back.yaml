# F misses the heartbeats of L, wins a pre-vote and stores the next term. During that sync, a heartbeat of L arrives.
# The library handles it in another goroutine, which still sees the old term, and stores that term again.
# This fails with 5 of 10 seeds, but not with the default seed. The library's pull request 701 addresses the race.
name: term-goes-back
description: A late heartbeat does not lower the term of a candidate
steps:
  - await: {leader: L, followers: [F, G]}
  - invoke: {at: L, write: 1}
  - await: {caught-up: [F, G], with: L}
  - cut: {as: apart, between: L, and: G}
  - invoke: {at: L, write: 2} # only F can win now
  - slow-disk: {as: slow, nodes: F, delay: 800ms}
  - delay: {as: late, from: L, to: F, by: 1800ms}
  - sleep: 5s
  - heal: all
