# error: plan_nodes_huge.bad.yaml:3:8: nodes: expected an integer, got "99999999999999999999"; use a value from 1 to 250
name: x
nodes: 99999999999999999999
