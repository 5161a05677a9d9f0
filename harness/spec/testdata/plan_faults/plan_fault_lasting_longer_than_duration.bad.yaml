# error: plan_fault_lasting_longer_than_duration.bad.yaml:6:25: nemesis.faults[0].pause.duration: 1m is longer than the run (30s); shorten the faults, or increase the plan's duration
name: x
duration: 30s
nemesis:
  faults:
    - pause: {duration: 1m}
