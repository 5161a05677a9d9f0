# error: plan_unknown_key.bad.yaml:3:1: nodse: unknown key; did you mean nodes?
name: x
nodse: 3
