# error: plan_slow_disk_too_slow.bad.yaml:6:26: nemesis.faults[0].slow-disk.delay: 5s exceeds the maximum of 900ms (the status check assumes that a new term, which may need two syncs, is durable after 2s)
name: x
nodes: 5
nemesis:
  faults:
    - slow-disk: {delay: 5s}
