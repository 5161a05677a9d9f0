# error: plan_workload_mix_zero.bad.yaml:3:17: workload.mix: all weights are 0, so clients would do nothing; give at least one operation a positive weight
name: x
workload: {mix: {read: 0, write: 0, cas: 0}}
