# error: plan_checks_empty.bad.yaml:3:9: checks: the list must not be empty; use a list such as [linearizable, liveness]
name: x
checks: []
