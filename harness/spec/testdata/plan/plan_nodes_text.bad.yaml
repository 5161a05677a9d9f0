# error: plan_nodes_text.bad.yaml:3:8: nodes: expected an integer, got "five"; use a value from 1 to 250
name: x
nodes: five
