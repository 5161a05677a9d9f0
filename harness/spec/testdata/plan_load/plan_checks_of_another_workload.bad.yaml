# error: plan_checks_of_another_workload.bad.yaml:4:10: checks[0]: unknown check "linearizable"; choose from set, liveness, availability, log-alarms, status, steady-leader
name: x
workload: {name: set}
checks: [linearizable]
