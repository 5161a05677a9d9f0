# error: plan_fault_target_unknown.bad.yaml:5:29: nemesis.faults[0].kill.targets[1]: unknown target "leadr"; did you mean leader?
name: x
nemesis:
  faults:
    - kill: {targets: [one, leadr]}
