# error: plan_timeout_zero.bad.yaml:3:10: timeout: "0ms" must be greater than zero; use a duration such as 200ms, 60s or 1m30s
name: x
timeout: 0ms
