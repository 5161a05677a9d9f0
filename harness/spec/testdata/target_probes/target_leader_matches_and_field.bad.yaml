# error: target_leader_matches_and_field.bad.yaml:8:62: leader.term: cannot be combined with matches; remove one of them
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
leader: {tcp: "${ip}:80", send: srvr, matches: leader, term: term}
