# error: plan_duration_without_unit.bad.yaml:3:11: duration: "60" has no unit; use a duration such as 200ms, 60s or 1m30s
name: x
duration: 60
