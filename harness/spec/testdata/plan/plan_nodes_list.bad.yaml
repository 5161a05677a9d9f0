# error: plan_nodes_list.bad.yaml:3:8: nodes: expected an integer, got a list; use a value from 1 to 250
name: x
nodes: [n1, n2]
