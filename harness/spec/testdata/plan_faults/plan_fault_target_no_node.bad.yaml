# error: plan_fault_target_no_node.bad.yaml:5:24: nemesis.faults[0].kill.targets[0]: the list must not be empty; use a list such as [n1, n3]
name: x
nemesis:
  faults:
    - kill: {targets: [[]]}
