# error: plan_nemesis_at_once_zero.bad.yaml:3:27: nemesis.max-concurrent: 0 is out of range; use a value from 1 to 5
name: x
nemesis: {max-concurrent: 0}
