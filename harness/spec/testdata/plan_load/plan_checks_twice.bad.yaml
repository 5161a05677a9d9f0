# error: plan_checks_twice.bad.yaml:3:34: checks[2]: duplicate entry "liveness"; remove one of them
name: x
checks: [liveness, linearizable, liveness]
