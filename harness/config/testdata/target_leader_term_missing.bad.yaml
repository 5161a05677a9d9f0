# error: target_leader_term_missing.bad.yaml:8:9: leader.term: missing required key; specify the response field that contains the term
name: etcd
binary: etcd
command: ["${binary}"]
ready: {http: "http://${ip}:2379/health"}
client: raftd
endpoint: ${ip}:2379
leader: {http: "http://x/status", field: role, equals: leader}
