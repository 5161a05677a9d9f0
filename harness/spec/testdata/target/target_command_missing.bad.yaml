# error: target_command_missing.bad.yaml:2:1: command: missing required key; specify the command that starts a node, such as ["${binary}", ...]
name: etcd
binary: etcd
ready: {http: "http://${ip}:2379/health"}
client: raftd
endpoint: ${ip}:2379
