# error: plan_checks_text.bad.yaml:3:9: checks: expected a list, got "linearizable"; use a list such as [linearizable, liveness]
name: x
checks: linearizable
