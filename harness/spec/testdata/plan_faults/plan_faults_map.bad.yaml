# error: plan_faults_map.bad.yaml:5:5: nemesis.faults: expected a list, got a map; use a list such as [{kill: {targets: [leader]}}]
name: x
nemesis:
  faults:
    kill: {targets: [one]}
