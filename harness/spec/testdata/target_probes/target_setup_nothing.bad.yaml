# error: target_setup_nothing.bad.yaml:8:9: setup[0].http: missing required key; specify the step with one of http, tcp or command
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
setup: [{when: all-ready}]
