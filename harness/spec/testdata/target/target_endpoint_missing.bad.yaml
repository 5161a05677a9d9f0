# error: target_endpoint_missing.bad.yaml:2:1: endpoint: missing required key; specify the address that clients connect to, such as ${ip}:8100
name: etcd
binary: etcd
command: ["${binary}"]
ready: {http: "http://${ip}:2379/health"}
client: raftd
