# error: plan_nodes_negative.bad.yaml:3:8: nodes: -3 is out of range; use a value from 1 to 250
name: x
nodes: -3
