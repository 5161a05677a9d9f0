# error: target_client_missing.bad.yaml:2:1: client: missing required key; specify the client type: http, resp, lines, grpc, cli, adapter, etcd-v3 or raftd
name: etcd
binary: etcd
command: ["${binary}"]
ready: {http: "http://${ip}:2379/health"}
endpoint: ${ip}:2379
