# error: plan_workload_mix_unknown.bad.yaml:3:18: workload.mix.reads: unknown key; did you mean read?
name: x
workload: {mix: {reads: 5}}
