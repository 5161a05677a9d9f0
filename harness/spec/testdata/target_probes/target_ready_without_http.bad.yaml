# error: target_ready_without_http.bad.yaml:5:8: ready.http: missing required key; specify the URL of the readiness probe, or use tcp or command
name: etcd
binary: etcd
command: ["${binary}"]
ready: {status: 200}
client: raftd
endpoint: ${ip}:2379
