# error: plan_seed_too_large.bad.yaml:3:7: seed: expected a seed, got "18446744073709551616"; use an integer from 0 to 18446744073709551615
name: x
seed: 18446744073709551616
