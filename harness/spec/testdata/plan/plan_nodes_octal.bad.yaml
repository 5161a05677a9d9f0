# error: plan_nodes_octal.bad.yaml:3:8: nodes: expected an integer, got "010"; use a value from 1 to 250
name: x
nodes: 010
