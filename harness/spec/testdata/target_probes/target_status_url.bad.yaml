# error: target_status_url.bad.yaml:8:9: status: "http://x/status" must start with a slash; use a URL path such as /status
name: one
binary: /opt/one/bin/one
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: raftd
endpoint: ${ip}:80
status: http://x/status
