# error: plan_faults_strike_nobody.bad.yaml:6:5: nemesis.faults: none of these faults can be injected into a cluster of 1 node; choose other faults, or add nodes
name: x
nodes: 1
nemesis:
  faults:
    - partition: {kinds: [halves]}
