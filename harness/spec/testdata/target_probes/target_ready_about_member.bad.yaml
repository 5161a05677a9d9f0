# error: target_ready_about_member.bad.yaml:7:14: ready.tcp: unknown variable ${member.ip}; did you mean members?
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {tcp: "${member.ip}:80"}
