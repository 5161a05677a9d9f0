# error: plan_duration_unknown_unit.bad.yaml:3:11: duration: invalid duration "3days"; use a duration such as 200ms, 60s or 1m30s
name: x
duration: 3days
