# error: plan_partition_targets.bad.yaml:5:19: nemesis.faults[0].partition.targets: unknown key; choose from kinds, graphs, isolate, against, scope, duration, at, when, hold, within
name: x
nemesis:
  faults:
    - partition: {targets: [leader]}
