# error: target_setup_before_start_http.bad.yaml:8:9: setup[0]: a before-start step must be a command, because no node is running yet; use command, or change when
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
setup: [{when: before-start, http: "http://${ip}:80/"}]
