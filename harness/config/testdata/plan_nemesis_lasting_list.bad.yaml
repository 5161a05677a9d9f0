# error: plan_nemesis_lasting_list.bad.yaml:3:20: nemesis.duration: a list is not a range of durations; write one such as 1s..8s
name: x
nemesis: {duration: [1s, 8s]}
