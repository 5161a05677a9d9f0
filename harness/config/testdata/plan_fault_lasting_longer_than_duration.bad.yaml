# error: plan_fault_lasting_longer_than_duration.bad.yaml:6:24: nemesis.faults[0].pause.duration: 1m does not fit into a duration of 30s; let faults last less, or the run longer
name: x
duration: 30s
nemesis:
  faults:
    - pause: {duration: 1m}
