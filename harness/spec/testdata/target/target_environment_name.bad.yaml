# error: target_environment_name.bad.yaml:8:15: environment: invalid environment variable name "A=1"; use a name such as JAVA_HOME
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
environment: {A=1: b}
