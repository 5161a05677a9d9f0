# error: target_members_in_member.bad.yaml:8:9: member: unknown variable ${members}; choose from node, id, ip, host, data, binary, index
name: etcd
binary: etcd
command: ["${binary}"]
ready: {http: "http://${ip}:2379/health"}
client: raftd
endpoint: ${ip}:2379
member: ${members}
