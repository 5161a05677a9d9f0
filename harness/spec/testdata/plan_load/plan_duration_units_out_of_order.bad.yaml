# error: plan_duration_units_out_of_order.bad.yaml:3:11: duration: invalid duration "30s1m"; use a duration such as 200ms, 60s or 1m30s
name: x
duration: 30s1m
