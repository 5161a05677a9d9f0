# error: plan_nodes_zero.bad.yaml:3:8: nodes: 0 is out of range; use a value from 1 to 250
name: x
nodes: 0
