# error: target_http_write_without_key.bad.yaml:10:10: http.write: the request does not use ${key}; add it to the url or body
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  read: {url: "/${key}", value: /v}
  write: {method: PUT, url: /set, body: "${value}"}
