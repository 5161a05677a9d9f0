# error: plan_nodes_nothing.bad.yaml:3:1: nodes: expected an integer, got no value; use a value from 1 to 250
name: x
nodes:
