# error: plan_set_mix_without_adds.bad.yaml:3:28: workload.mix: the weight of add is 0, so there would be nothing to read; use a positive weight
name: x
workload: {name: set, mix: {add: 0}}
