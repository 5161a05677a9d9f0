# error: plan_duration_zero.bad.yaml:3:11: duration: "0s" must be greater than zero; use a duration such as 200ms, 60s or 1m30s
name: x
duration: 0s
