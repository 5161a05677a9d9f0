# error: plan_unknown_key_nested.bad.yaml:3:28: workload.keyz: unknown key; did you mean keys?
name: x
workload: {name: register, keyz: 5}
