# error: plan_nemesis_at_once_zero.bad.yaml:3:20: nemesis.max-concurrent: 0 is out of range; write one from 1 to 5
name: x
nemesis: {max-concurrent: 0}
