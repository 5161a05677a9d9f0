# error: target_http_url_relative.bad.yaml:9:15: http.read.url: must start with a slash; use a URL path such as /kv/${key}
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  read: {url: "kv/${key}", value: /v}
  write: {method: PUT, url: "/${key}", body: "${value}"}
