# error: target_ready_https.bad.yaml:5:15: ready.http: invalid HTTP URL "https://x"; use a URL such as http://${ip}:8100/status
name: etcd
binary: etcd
command: ["${binary}"]
ready: {http: "https://x"}
client: raftd
endpoint: ${ip}:2379
