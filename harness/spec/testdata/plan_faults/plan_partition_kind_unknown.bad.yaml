# error: plan_partition_kind_unknown.bad.yaml:5:27: nemesis.faults[0].partition.kinds[0]: unknown kind of partition "majority-ring"; did you mean majorities-ring?
name: x
nemesis:
  faults:
    - partition: {kinds: [majority-ring]}
