# error: target_http_of_another_client.bad.yaml:8:7: http: requires client: http; change the client, or remove this key
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: raftd
endpoint: ${ip}:80
http: {}
