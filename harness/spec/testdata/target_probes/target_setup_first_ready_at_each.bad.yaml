# error: target_setup_first_ready_at_each.bad.yaml:8:33: setup[0].at: "each" cannot be combined with first-ready, when only the first node is running; remove it
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
setup: [{when: first-ready, at: each, command: [init]}]
