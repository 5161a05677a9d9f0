# error: target_http_unknown_key.bad.yaml:11:3: http.truncate: unknown key; choose from headers, keys, responses, read, write, delete, cas, cas-absent, lease, read-lease, read-follower, read-local
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  read: {url: "/${key}", value: /v}
  write: {method: PUT, url: "/${key}", body: "${value}"}
  truncate: {url: "/${key}"}
