# error: plan_fault_at_behind_the_end.bad.yaml:6:18: nemesis.faults[0].kill.at: must be before the end of the run (30s); use an earlier time
name: x
duration: 30s
nemesis:
  faults:
    - kill: {at: 31s, duration: 1s}
