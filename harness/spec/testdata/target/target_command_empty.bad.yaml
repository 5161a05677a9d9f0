# error: target_command_empty.bad.yaml:4:10: command: the list must not be empty; use a list such as ["${binary}", "--id=${id}"]
name: etcd
binary: etcd
command: []
ready: {http: "http://${ip}:2379/health"}
client: raftd
endpoint: ${ip}:2379
