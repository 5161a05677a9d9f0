# error: target_http_pointer.bad.yaml:9:33: http.read.value: invalid JSON pointer "node/value"; start it with a slash, as in /node/value
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  read: {url: "/${key}", value: node/value}
  write: {method: PUT, url: "/${key}", body: "${value}"}
