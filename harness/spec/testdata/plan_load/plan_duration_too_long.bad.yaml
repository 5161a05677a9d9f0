# error: plan_duration_too_long.bad.yaml:3:11: duration: "9000h" is longer than a year; use a duration such as 200ms, 60s or 1m30s
name: x
duration: 9000h
