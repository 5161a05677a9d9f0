# error: target_http_cas_without_absent.bad.yaml:9:3: http.cas-absent: is missing; write the request that sets a key only when it is not there, or leave out cas, and set its share in plans to 0
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  read: {url: "/${key}", value: /v}
  write: {method: PUT, url: "/${key}", body: "${value}"}
  cas: {url: "/${key}?was=${expected}", body: "${value}", responses: [{is: mismatch, status: 412}]}
