# error: plan_workload_mix_negative.bad.yaml:3:34: workload.mix.write: -4 is out of range; use a value from 0 to 1000000
name: x
workload: {mix: {read: 5, write: -4}}
