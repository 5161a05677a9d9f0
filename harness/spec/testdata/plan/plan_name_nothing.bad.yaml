# error: plan_name_nothing.bad.yaml:2:1: name: expected a string, got no value; specify one value, quoted if it contains YAML syntax
name:
nodes: 3
