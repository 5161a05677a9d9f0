# error: plan_fault_targets_text.bad.yaml:5:23: nemesis.faults[0].kill.targets: expected a list, got "leader"; use a list such as [one, leader, [n1, n3]]
name: x
nemesis:
  faults:
    - kill: {targets: leader}
