# error: plan_recovery_unknown_key.bad.yaml:3:12: recovery.whithin: unknown key; did you mean within?
name: x
recovery: {whithin: 20s}
