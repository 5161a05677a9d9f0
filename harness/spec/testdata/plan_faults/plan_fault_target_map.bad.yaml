# error: plan_fault_target_map.bad.yaml:5:24: nemesis.faults[0].kill.targets[0]: expected a single value, got a map; choose from one, minority, majority, minority-third, leader, followers, all, event
name: x
nemesis:
  faults:
    - kill: {targets: [{nodes: [n1]}]}
