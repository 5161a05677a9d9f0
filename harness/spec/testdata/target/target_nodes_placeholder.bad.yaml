# error: target_nodes_placeholder.bad.yaml:8:19: first-node-args[0]: unknown placeholder {name} in a node list; choose from node, id, ip, host, index, data
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
first-node-args: ["--all=${nodes:{name}={ip}}"]
