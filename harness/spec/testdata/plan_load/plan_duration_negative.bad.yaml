# error: plan_duration_negative.bad.yaml:3:11: duration: "-5s" is negative; use a duration such as 200ms, 60s or 1m30s
name: x
duration: -5s
