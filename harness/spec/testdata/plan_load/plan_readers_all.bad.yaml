# error: plan_readers_all.bad.yaml:4:11: workload: readers: 3 of 3 clients would only read; lower readers or raise clients, so that at least one client writes
name: x
clients: 3
workload: {name: register, readers: 3}
