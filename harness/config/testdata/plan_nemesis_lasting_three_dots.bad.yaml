# error: plan_nemesis_lasting_three_dots.bad.yaml:3:20: nemesis.duration: ".8s" is not a duration; write one such as 200ms, 60s or 1m30s
name: x
nemesis: {duration: 1s...8s}
