# error: target_unknown_variable.bad.yaml:4:24: command[1]: unknown variable ${dta}; did you mean data?
name: etcd
binary: etcd
command: ["${binary}", "--dir=${dta}"]
ready: {http: "http://${ip}:2379/health"}
client: raftd
endpoint: ${ip}:2379
