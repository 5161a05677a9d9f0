# error: target_ready_text.bad.yaml:5:8: ready: expected a map, got "http://x"; use keys and values, such as http: ...
name: etcd
binary: etcd
command: ["${binary}"]
ready: http://x
client: raftd
endpoint: ${ip}:2379
