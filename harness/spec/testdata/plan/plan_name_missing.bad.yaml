# error: plan_name_missing.bad.yaml:2:1: name: missing required key; specify a name for the plan's directory in the store, such as name: quickstart
nodes: 3
