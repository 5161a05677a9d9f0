# error: target_environment_text.bad.yaml:8:14: environment: expected a non-empty map, got a list; specify names and values, such as GOMAXPROCS: "2"
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
environment: [A=1]
