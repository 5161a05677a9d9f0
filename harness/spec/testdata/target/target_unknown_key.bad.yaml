# error: target_unknown_key.bad.yaml:8:1: log-alarm: unknown key; did you mean log-alarms?
name: etcd
binary: etcd
command: ["${binary}"]
ready: {http: "http://${ip}:2379/health"}
client: raftd
endpoint: ${ip}:2379
log-alarm: [panic]
