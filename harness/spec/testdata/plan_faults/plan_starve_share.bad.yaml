# error: plan_starve_share.bad.yaml:6:23: nemesis.faults[0].starve.share: 100 is out of range (a node with a larger share is not starved); use a value from 1 to 90
name: x
nodes: 5
nemesis:
  faults:
    - starve: {share: 100}
