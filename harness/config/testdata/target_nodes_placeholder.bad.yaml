# error: target_nodes_placeholder.bad.yaml:8:18: words_of_first[0]: unknown {name} in a list of nodes; known are node, id, ip, host
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
first-node-args: ["--all=${nodes:{name}={ip}}"]
