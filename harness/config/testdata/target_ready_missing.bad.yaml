# error: target_ready_missing.bad.yaml:2:1: ready: missing required key; specify a readiness probe, such as {http: "http://${ip}:8100/status"}
name: etcd
binary: etcd
command: ["${binary}"]
client: raftd
endpoint: ${ip}:2379
