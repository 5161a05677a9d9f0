# error: plan_nemesis_interval_zero.bad.yaml:3:21: nemesis.interval: "0s" must be greater than zero; use a duration such as 200ms, 60s or 1m30s
name: x
nemesis: {interval: 0s}
