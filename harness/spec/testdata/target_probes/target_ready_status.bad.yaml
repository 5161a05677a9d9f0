# error: target_ready_status.bad.yaml:5:35: ready.status: 99 is out of range; use a value from 100 to 599
name: etcd
binary: etcd
command: ["${binary}"]
ready: {http: "http://x", status: 99}
client: raftd
endpoint: ${ip}:2379
