# error: plan_nemesis_lasting_list.bad.yaml:3:21: nemesis.duration: expected a duration range, got a list; use a range such as 1s..8s
name: x
nemesis: {duration: [1s, 8s]}
