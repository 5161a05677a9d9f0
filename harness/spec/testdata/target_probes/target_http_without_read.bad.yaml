# error: target_http_without_read.bad.yaml:9:3: http.read: missing required key; specify the request for a linearizable read of a key
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  write: {method: PUT, url: "/${key}", body: "${value}"}
