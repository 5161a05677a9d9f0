# error: plan_nodes_fraction.bad.yaml:3:8: nodes: expected an integer, got "2.5"; use a value from 1 to 250
name: x
nodes: 2.5
