# error: plan_set_key_of_register.bad.yaml:3:23: workload.keys: unknown key; choose from name, elements-per-set, read, mix
name: x
workload: {name: set, keys: 3}
