# error: plan_name_list.bad.yaml:2:7: name: expected a string, got a list; specify one value, quoted if it contains YAML syntax
name: [a]
