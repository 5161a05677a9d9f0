# error: plan_check_time_limit.bad.yaml:3:21: check.time-limit: "5" has no unit; use a duration such as 200ms, 60s or 1m30s
name: x
check: {time-limit: 5}
