# One broker falls behind, and is then the only one that runs.
# Expected: valid with --target kafka, and lost records with --target kafka-unclean.
name: stale-replica
nodes: 6
load: {workload: {name: log}, clients: 6, rate: 40, timeout: 2s}
steps:
  - sleep: 2s
  - kill: n4
  - sleep: 10s
  - kill: [n5, n6]
  - start: n4
  - sleep: 15s
  - start: [n5, n6]
  - sleep: 10s
