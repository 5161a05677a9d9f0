# error: plan_fault_target_node.bad.yaml:5:24: nemesis.faults[0].kill.targets[0]: the node name "n1" must be in a nested list; use [n1]
name: x
nemesis:
  faults:
    - kill: {targets: [n1]}
