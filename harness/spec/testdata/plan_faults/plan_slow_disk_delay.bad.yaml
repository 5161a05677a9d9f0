# error: plan_slow_disk_delay.bad.yaml:6:26: nemesis.faults[0].slow-disk.delay: invalid duration "long"; use a duration such as 200ms, 60s or 1m30s
name: x
nodes: 5
nemesis:
  faults:
    - slow-disk: {delay: long}
