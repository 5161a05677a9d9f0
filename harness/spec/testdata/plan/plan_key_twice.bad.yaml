# error: plan_key_twice.bad.yaml:5:1: nodes: duplicate key, first defined on line 3; remove one of them
name: x
nodes: 3
clients: 2
nodes: 5
