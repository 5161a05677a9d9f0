# error: target_command_text.bad.yaml:4:10: command: expected a list, got "etcd --name n1"; use a list such as ["${binary}", "--id=${id}"]
name: etcd
binary: etcd
command: etcd --name n1
ready: {http: "http://${ip}:2379/health"}
client: raftd
endpoint: ${ip}:2379
