# error: target_setup_moment.bad.yaml:8:16: setup[0].when: unknown setup phase "all-redy"; did you mean all-ready?
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
setup: [{when: all-redy, command: [init]}]
