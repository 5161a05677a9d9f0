# error: plan_not_a_map.bad.yaml:2:1: expected a plan, got a list; use keys and values, such as name: quickstart
- name: x
