# error: plan_fault_setting_of_another.bad.yaml:5:14: nemesis.faults[0].kill.kinds: unknown key; choose from targets, programs, repeat, down, up, restart, duration, at, when, hold, within
name: x
nemesis:
  faults:
    - kill: {kinds: [halves]}
