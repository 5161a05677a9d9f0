# error: target_ready_scheme.bad.yaml:5:15: ready.http: invalid HTTP URL "ftp://x"; use a URL such as http://${ip}:8100/status
name: etcd
binary: etcd
command: ["${binary}"]
ready: {http: "ftp://x"}
client: raftd
endpoint: ${ip}:2379
