# error: target_ready_within.bad.yaml:5:35: ready.within: invalid duration "never"; use a duration such as 200ms, 60s or 1m30s
name: etcd
binary: etcd
command: ["${binary}"]
ready: {http: "http://x", within: never}
client: raftd
endpoint: ${ip}:2379
