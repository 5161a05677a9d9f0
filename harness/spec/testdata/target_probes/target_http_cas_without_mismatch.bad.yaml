# error: target_http_cas_without_mismatch.bad.yaml:11:8: http.cas: no rule recognizes a failed comparison; add one, such as responses: [{is: mismatch, status: 412}]
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  read: {url: "/${key}", value: /v}
  write: {method: PUT, url: "/${key}", body: "${value}"}
  cas: {url: "/${key}?was=${expected}", body: "${value}"}
