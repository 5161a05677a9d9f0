# error: target_http_pattern_of_everything.bad.yaml:9:13: http.answers[0]: fits every answer; write its status, a text of its body, or a field
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  responses: [{is: fail}]
  read: {url: "/${key}", value: /v}
  write: {method: PUT, url: "/${key}", body: "${value}"}
