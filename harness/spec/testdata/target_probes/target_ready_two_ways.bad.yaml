# error: target_ready_two_ways.bad.yaml:7:15: ready.http: cannot be combined with tcp; remove one of them
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/", tcp: "${ip}:80"}
