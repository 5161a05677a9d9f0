# error: target_http_missing.bad.yaml:2:1: http: missing required key; specify the requests that read and write a key; `ordeal init` writes an example
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
# nothing
