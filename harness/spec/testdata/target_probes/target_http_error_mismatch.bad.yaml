# error: target_http_error_mismatch.bad.yaml:9:46: http.responses[0].error: the error name "mismatch" is reserved for compare-and-set; use is: mismatch in the cas request
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  responses: [{is: fail, status: 409, error: mismatch}]
  read: {url: "/${key}", value: /v}
  write: {method: PUT, url: "/${key}", body: "${value}"}
