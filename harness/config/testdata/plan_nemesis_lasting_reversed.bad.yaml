# error: plan_nemesis_lasting_reversed.bad.yaml:3:20: nemesis.duration: "8s..1s" runs backwards; write 1s..8s
name: x
nemesis: {duration: 8s..1s}
