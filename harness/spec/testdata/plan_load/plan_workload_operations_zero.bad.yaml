# error: plan_workload_operations_zero.bad.yaml:3:32: workload.operations-per-key: 0 is out of range; use a value from 1 to 1000000000
name: x
workload: {operations-per-key: 0}
