# error: target_adapter_missing.bad.yaml:2:1: adapter: missing required key; specify the adapter's command, such as [python3, "${here}/adapters/redis.py"]
name: etcd
binary: etcd
command: ["${binary}"]
ready: {http: "http://${ip}:2379/health"}
client: adapter
endpoint: ${ip}:2379
