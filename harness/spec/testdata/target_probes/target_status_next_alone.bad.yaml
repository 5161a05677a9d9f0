# error: target_status_next_alone.bad.yaml:8:49: status.next_index: requires status.match_index; add that field, or remove this key
name: one
binary: /opt/one/bin/one
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: raftd
endpoint: ${ip}:80
status: {path: /status, term: term, next_index: next}
