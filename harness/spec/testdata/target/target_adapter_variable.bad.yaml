# error: target_adapter_variable.bad.yaml:8:20: adapter[1]: "${node}.py" uses a variable other than ${here}; one adapter process serves all nodes, and each request names its node
name: etcd
binary: etcd
command: ["${binary}"]
ready: {http: "http://${ip}:2379/health"}
client: adapter
endpoint: ${ip}:2379
adapter: [python3, "${node}.py"]
