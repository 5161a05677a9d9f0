# error: target_name_missing.bad.yaml:2:1: name: missing required key; specify the system's name, which is shown in reports
binary: etcd
command: ["${binary}"]
ready: {http: "http://${ip}:2379/health"}
client: raftd
endpoint: ${ip}:2379
