# error: target_transfer_variable.bad.yaml:8:47: transfer.body: unknown variable ${member}; did you mean members?
name: x
binary: x
command: [x]
ready: {http: "http://${ip}:80/"}
client: raftd
endpoint: ${ip}:80
transfer: {http: "http://${ip}/leader", body: "${member}"}
