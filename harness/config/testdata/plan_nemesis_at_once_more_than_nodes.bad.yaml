# error: plan_nemesis_at_once_more_than_nodes.bad.yaml:5:12: nemesis.max-concurrent: 4 is out of range: more faults at once than nodes (3) make no sense; write one from 1 to 3
name: x
nodes: 3
nemesis:
  max-concurrent: 4
