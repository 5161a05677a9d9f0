# error: plan_nemesis_at_once_more_than_nodes.bad.yaml:5:19: nemesis.max-concurrent: 4 is out of range (the limit is the number of nodes, 3); use a value from 1 to 3
name: x
nodes: 3
nemesis:
  max-concurrent: 4
