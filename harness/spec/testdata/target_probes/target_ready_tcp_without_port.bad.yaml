# error: target_ready_tcp_without_port.bad.yaml:7:14: ready.tcp: invalid address "${ip}"; use host:port, such as ${ip}:2181
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {tcp: "${ip}"}
