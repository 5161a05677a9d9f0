# error: target_http_error_mismatch.bad.yaml:9:44: http.answers[0].error: is kept for a cas; write is: mismatch there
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
