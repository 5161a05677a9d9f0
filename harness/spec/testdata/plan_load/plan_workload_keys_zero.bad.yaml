# error: plan_workload_keys_zero.bad.yaml:3:18: workload.keys: 0 is out of range; use a value from 1 to 1000000
name: x
workload: {keys: 0}
