# error: plan_clients_zero.bad.yaml:3:10: clients: 0 is out of range; use a value from 1 to 10000
name: x
clients: 0
