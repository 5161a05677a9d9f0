# error: plan_starve_period.bad.yaml:6:24: nemesis.faults[0].starve.period: 1ms..50ms is below the minimum of 10ms (processes cannot be paused and resumed any faster)
name: x
nodes: 5
nemesis:
  faults:
    - starve: {period: 1ms..50ms}
