# error: target_http_absent_without_cas.bad.yaml:11:15: http.cas-absent: requires cas; add cas, or remove this key
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  read: {url: "/${key}", value: /v}
  write: {method: PUT, url: "/${key}", body: "${value}"}
  cas-absent: {url: "/${key}", body: "${value}", responses: [{is: mismatch, status: 412}]}
