name: leader-behind-bridge
description: A connected majority serves while the old leader reaches only one of its members
nodes: 4
load: {workload: {name: register}, clients: 4, rate: 20, availability: {within: 4s}}
steps:
  - await: {leader: L, followers: [B, F, G]}
  - sleep: 1s
  - cut: {as: bridge, between: L, and: [F, G]}
  - sleep: 12s
