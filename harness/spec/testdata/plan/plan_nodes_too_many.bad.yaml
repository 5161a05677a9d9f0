# error: plan_nodes_too_many.bad.yaml:3:8: nodes: 251 is out of range; use a value from 1 to 250
name: x
nodes: 251
