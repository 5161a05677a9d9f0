# error: target_variable_open.bad.yaml:4:24: command[1]: unclosed variable in "--dir=${data"; add the closing brace, as in ${node}
name: etcd
binary: etcd
command: ["${binary}", "--dir=${data"]
ready: {http: "http://${ip}:2379/health"}
client: raftd
endpoint: ${ip}:2379
