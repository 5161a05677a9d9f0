name: stale-candidate
description: Elements of a set survive an election in which a node with an outdated log asks first
knobs: {elections: without-pre-vote}
load: {workload: {name: set}, clients: 3, rate: 50}
steps:
  - await: {leader: L, followers: [F, G]}
  - cut: {as: alone, between: F, and: [L, G]}
  - sleep: {election-timeouts: 8}
  - pause: G # on resuming, G receives F's vote request first
  - kill: L
  - heal: alone
  - sleep: {election-timeouts: 4}
  - resume: G
  - await: {leader: M, not: L}
