# error: plan_name_empty.bad.yaml:2:7: name: must not be empty
name: ""
