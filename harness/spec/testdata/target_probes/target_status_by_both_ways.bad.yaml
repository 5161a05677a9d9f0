# error: target_status_by_both_ways.bad.yaml:8:16: status.path: applies only to HTTP, but send selects TCP; remove one of them
name: x
binary: x
command: [x]
ready: {http: "http://${ip}:80/"}
client: raftd
endpoint: ${ip}:80
status: {path: /status, send: INFO, term: term}
