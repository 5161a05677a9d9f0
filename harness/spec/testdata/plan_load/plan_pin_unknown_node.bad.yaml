# error: plan_pin_unknown_node.bad.yaml:4:6: pin: unknown node "n4"; the nodes are n1 to n3
name: x
nodes: 3
pin: n4
