# error: plan_unknown_key_far.bad.yaml:3:1: wibble: unknown key; choose from name, target, hosts, nodes, spares, duration, seed, clients, rate, bursts, value-bytes, client-behaviors, timeout, pin, workload, nemesis, knobs, checks, consistency, availability, recovery, check
name: x
wibble: 3
