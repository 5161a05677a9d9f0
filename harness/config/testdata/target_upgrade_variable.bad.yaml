# error: target_upgrade_variable.bad.yaml:8:19: upgrade.words[0]: unknown variable ${nonsense}; known are node, id, ip, host, data, folder, members, binary, first.node, first.ip, nodes:..., peers:...
name: x
binary: x
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: raftd
endpoint: ${ip}:80
upgrade: {extra-args: ["--x=${nonsense}"]}
