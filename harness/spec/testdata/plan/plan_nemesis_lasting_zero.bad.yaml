# error: plan_nemesis_lasting_zero.bad.yaml:3:21: nemesis.duration: "0s" must be greater than zero; use a duration such as 200ms, 60s or 1m30s
name: x
nemesis: {duration: 0s..1s}
