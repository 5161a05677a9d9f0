# error: target_transfer_method.bad.yaml:8:49: transfer.method: unknown method "MOVE"; choose from GET, POST, PUT, DELETE
name: x
binary: x
command: [x]
ready: {http: "http://${ip}:80/"}
client: raftd
endpoint: ${ip}:80
transfer: {http: "http://${ip}/leader", method: MOVE}
