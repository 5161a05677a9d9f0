# error: target_http_header_with_variable.bad.yaml:9:20: http.headers.X-Key: unknown variable ${key}; this value is shared by all requests and cannot use variables
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  headers: {X-Key: "${key}"}
  read: {url: "/${key}", value: /v}
  write: {method: PUT, url: "/${key}", body: "${value}"}
