# error: target_nodes_joined_how.bad.yaml:8:19: first-node-args[0]: unknown variable ${nodes commas:{ip}}; choose from node, id, ip, host, data, node-dir, members, binary, first.node, first.ip, index, node-count, group, group-size, tls.ca, tls.cert, tls.key, nodes:..., peers:...
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
first-node-args: ["--all=${nodes commas:{ip}}"]
