# error: plan_key_is_list.bad.yaml:3:1: a key must be a string, not a list, a map or null
name: x
[a, b]: 3
