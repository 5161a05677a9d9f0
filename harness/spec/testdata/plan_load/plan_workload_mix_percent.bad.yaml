# error: plan_workload_mix_percent.bad.yaml:3:24: workload.mix.read: expected an integer, got "50%"; use a value from 0 to 1000000
name: x
workload: {mix: {read: 50%}}
