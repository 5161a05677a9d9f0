# error: target_member_missing.bad.yaml:2:1: member: required because the command uses ${members}; specify the format of one member, such as ${ip}:7100
name: etcd
binary: etcd
command: ["${binary}", "--initial-cluster=${members}"]
ready: {http: "http://${ip}:2379/health"}
client: raftd
endpoint: ${ip}:2379
