# error: target_alarms_text.bad.yaml:8:13: log-alarms: expected a list, got "panic"; use a list such as ["panic", "Assertion"]
name: etcd
binary: etcd
command: ["${binary}"]
ready: {http: "http://${ip}:2379/health"}
client: raftd
endpoint: ${ip}:2379
log-alarms: panic
