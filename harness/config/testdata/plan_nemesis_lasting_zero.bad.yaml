# error: plan_nemesis_lasting_zero.bad.yaml:3:20: nemesis.duration: "0s" is no time at all; write a duration such as 200ms, 60s or 1m30s
name: x
nemesis: {duration: 0s..1s}
