# error: target_leader_equals_twice.bad.yaml:8:59: leader.equals: cannot be combined with equals-field; remove one of them
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
leader: {http: "http://${ip}:80/", field: leader, equals: a, equals-field: /id, term: term}
