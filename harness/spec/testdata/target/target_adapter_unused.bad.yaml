# error: target_adapter_unused.bad.yaml:8:10: adapter: requires client: adapter; change the client, or remove this key
name: etcd
binary: etcd
command: ["${binary}"]
ready: {http: "http://${ip}:2379/health"}
client: raftd
endpoint: ${ip}:2379
adapter: [python3]
