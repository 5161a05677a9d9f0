# error: plan_workload_read_unknown.bad.yaml:3:18: workload.read: unknown read mode "linearisable"; did you mean linearizable?
name: x
workload: {read: linearisable}
