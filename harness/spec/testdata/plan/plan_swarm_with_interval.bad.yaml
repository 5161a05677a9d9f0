# error: plan_swarm_with_interval.bad.yaml:4:13: nemesis.interval: cannot be combined with faults: swarm, which chooses this setting at random; remove it
name: x
nemesis:
  interval: 5s
  faults: swarm
