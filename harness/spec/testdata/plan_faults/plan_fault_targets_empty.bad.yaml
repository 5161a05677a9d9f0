# error: plan_fault_targets_empty.bad.yaml:5:23: nemesis.faults[0].kill.targets: the list must not be empty; use a list such as [one, leader, [n1, n3]]
name: x
nemesis:
  faults:
    - kill: {targets: []}
