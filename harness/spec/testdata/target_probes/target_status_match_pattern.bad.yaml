# error: target_status_match_pattern.bad.yaml:8:50: status.match_index: expected a JSON field or pointer; specify the object that maps each peer to its index
name: one
binary: /opt/one/bin/one
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: raftd
endpoint: ${ip}:80
status: {path: /status, term: term, match_index: {matches: (.)}}
