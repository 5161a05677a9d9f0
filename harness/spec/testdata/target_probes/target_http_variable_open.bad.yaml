# error: target_http_variable_open.bad.yaml:9:15: http.read.url: unclosed variable; add the closing brace, as in ${key}
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  read: {url: "/${key", value: /v}
  write: {method: PUT, url: "/${key}", body: "${value}"}
