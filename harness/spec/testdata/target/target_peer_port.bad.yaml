# error: target_peer_port.bad.yaml:8:12: peer-port: 70000 is out of range; use a value from 1 to 65535
name: x
binary: x
command: [x]
ready: {http: "http://${ip}:80/"}
client: raftd
endpoint: ${ip}:80
peer-port: 70000
