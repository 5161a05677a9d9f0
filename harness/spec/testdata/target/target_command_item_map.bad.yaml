# error: target_command_item_map.bad.yaml:4:11: command[0]: expected a string, got a map; specify one value, quoted if it contains YAML syntax
name: etcd
binary: etcd
command: [{a: b}]
ready: {http: "http://${ip}:2379/health"}
client: raftd
endpoint: ${ip}:2379
