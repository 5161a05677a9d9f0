# error: target_http_variable_of_another.bad.yaml:9:15: http.read.url: unknown variable ${value}; the only choice is key
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  read: {url: "/${key}/${value}", value: /v}
  write: {method: PUT, url: "/${key}", body: "${value}"}
