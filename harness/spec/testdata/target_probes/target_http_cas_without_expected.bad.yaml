# error: target_http_cas_without_expected.bad.yaml:11:8: http.cas: the request uses neither ${expected} nor ${version}; add one of them to the url or body
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  read: {url: "/${key}", value: /v}
  write: {method: PUT, url: "/${key}", body: "${value}"}
  cas: {url: "/${key}", body: "${value}", responses: [{is: mismatch, status: 412}]}
  cas-absent: {url: "/${key}", body: "${value}", responses: [{is: mismatch, status: 412}]}
