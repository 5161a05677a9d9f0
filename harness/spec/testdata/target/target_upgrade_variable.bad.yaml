# error: target_upgrade_variable.bad.yaml:8:24: upgrade.extra-args[0]: unknown variable ${nonsense}; choose from node, id, ip, host, data, node-dir, members, binary, first.node, first.ip, index, node-count, group, group-size, tls.ca, tls.cert, tls.key, nodes:..., peers:...
name: x
binary: x
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: raftd
endpoint: ${ip}:80
upgrade: {extra-args: ["--x=${nonsense}"]}
