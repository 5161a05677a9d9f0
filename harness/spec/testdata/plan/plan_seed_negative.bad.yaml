# error: plan_seed_negative.bad.yaml:3:7: seed: expected a seed, got "-1"; use an integer from 0 to 18446744073709551615
name: x
seed: -1
