# error: target_ready_missing_with_url.bad.yaml:2:1: ready: missing required key; the endpoint is a URL, so specify a probe, such as {tcp: "${ip}:80"}
name: etcd
binary: etcd
command: ["${binary}"]
client: adapter
endpoint: http://${ip}:2379/v3
adapter: [python3, etcd.py]
