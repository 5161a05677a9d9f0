# error: target_version_of_node.bad.yaml:8:24: version.command[1]: unknown variable ${node}; the only choice is binary
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
version: {command: [x, "${node}"], pattern: "x (.*)", at-least: 1}
