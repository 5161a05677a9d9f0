# error: target_http_url_absolute.bad.yaml:9:15: http.read.url: unknown variable ${ip}; the only choice is key
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  read: {url: "http://${ip}/${key}", value: /v}
  write: {method: PUT, url: "/${key}", body: "${value}"}
