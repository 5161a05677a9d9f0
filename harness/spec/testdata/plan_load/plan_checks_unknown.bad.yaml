# error: plan_checks_unknown.bad.yaml:3:24: checks[1]: unknown check "livenes"; did you mean liveness?
name: x
checks: [linearizable, livenes]
