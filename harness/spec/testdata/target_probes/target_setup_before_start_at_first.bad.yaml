# error: target_setup_before_start_at_first.bad.yaml:8:34: setup[0].at: "first" cannot be combined with before-start, which runs for every node; remove it
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
setup: [{when: before-start, at: first, command: [init]}]
