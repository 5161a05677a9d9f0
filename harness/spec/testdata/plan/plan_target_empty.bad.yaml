# error: plan_target_empty.bad.yaml:3:9: target: must not be empty
name: x
target: ""
