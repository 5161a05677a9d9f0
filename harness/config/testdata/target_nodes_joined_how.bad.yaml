# error: target_nodes_joined_how.bad.yaml:8:18: words_of_first[0]: unknown variable ${nodes commas:{ip}}; known are node, id, ip, host, data, folder, members, binary, first.node, first.ip, nodes:..., peers:...
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
first-node-args: ["--all=${nodes commas:{ip}}"]
