# error: plan_fault_target_node_twice.bad.yaml:5:29: nemesis.faults[0].kill.targets[0][1]: duplicate entry "n1"; remove one of them
name: x
nemesis:
  faults:
    - kill: {targets: [[n1, n1]]}
