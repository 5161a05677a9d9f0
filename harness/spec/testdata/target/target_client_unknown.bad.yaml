# error: target_client_unknown.bad.yaml:6:9: client: unknown client "carrier-pigeon"; choose from raftd, etcd-v3, http, resp, lines, grpc, cli, adapter
name: etcd
binary: etcd
command: ["${binary}"]
ready: {http: "http://${ip}:2379/health"}
client: carrier-pigeon
endpoint: ${ip}:2379
