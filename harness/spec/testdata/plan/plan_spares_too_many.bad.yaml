# error: plan_spares_too_many.bad.yaml:3:9: spares: 1 is out of range (nodes and spares together are limited to 250); use a value from 0 to 0
name: x
spares: 1
nodes: 250
