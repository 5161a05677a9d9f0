# error: target_alarm_empty.bad.yaml:8:21: log-alarms[1]: must not be empty
name: etcd
binary: etcd
command: ["${binary}"]
ready: {http: "http://${ip}:2379/health"}
client: raftd
endpoint: ${ip}:2379
log-alarms: [panic, ""]
