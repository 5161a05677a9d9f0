# error: plan_workload_unknown.bad.yaml:3:18: workload.name: unknown workload "regster"; did you mean register?
name: x
workload: {name: regster}
