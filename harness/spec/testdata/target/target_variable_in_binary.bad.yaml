# error: target_variable_in_binary.bad.yaml:3:9: binary: unknown variable ${node}; this value is shared by all nodes and cannot use variables
name: etcd
binary: /opt/${node}/etcd
command: ["${binary}"]
ready: {http: "http://${ip}:2379/health"}
client: raftd
endpoint: ${ip}:2379
