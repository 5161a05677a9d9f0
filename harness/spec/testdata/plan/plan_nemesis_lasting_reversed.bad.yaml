# error: plan_nemesis_lasting_reversed.bad.yaml:3:21: nemesis.duration: the range "8s..1s" is reversed; use 1s..8s
name: x
nemesis: {duration: 8s..1s}
