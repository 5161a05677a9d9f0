# error: plan_nemesis_lasting_three_dots.bad.yaml:3:21: nemesis.duration: invalid duration ".8s"; use a duration such as 200ms, 60s or 1m30s
name: x
nemesis: {duration: 1s...8s}
