# error: target_ready_send_with_http.bad.yaml:7:41: ready.send: applies only to tcp and resp, but this request uses http; remove it
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/", send: ruok}
