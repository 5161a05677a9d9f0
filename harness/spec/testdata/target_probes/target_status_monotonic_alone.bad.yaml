# error: target_status_monotonic_alone.bad.yaml:8:55: status.monotonic-commit: requires status.commit_index; add that field, or remove this key
name: one
binary: /opt/one/bin/one
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: raftd
endpoint: ${ip}:80
status: {path: /status, term: term, monotonic-commit: true}
