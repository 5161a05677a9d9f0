# error: target_alarms_text.bad.yaml:8:13: log-alarms: "panic" is not a list; write one such as ["panic", "Assertion"]
name: etcd
binary: etcd
command: ["${binary}"]
ready: {http: "http://${ip}:2379/health"}
client: raftd
endpoint: ${ip}:2379
log-alarms: panic
