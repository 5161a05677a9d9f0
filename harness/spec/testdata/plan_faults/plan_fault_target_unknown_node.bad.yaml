# error: plan_fault_target_unknown_node.bad.yaml:6:34: nemesis.faults[0].kill.targets[1][1]: unknown node "n9"; the nodes are n1 to n5
name: x
nodes: 5
nemesis:
  faults:
    - kill: {targets: [one, [n1, n9]]}
