# error: target_binary_missing.bad.yaml:2:1: binary: missing required key; specify the program that each node runs
name: etcd
command: ["${binary}"]
ready: {http: "http://${ip}:2379/health"}
client: raftd
endpoint: ${ip}:2379
