# error: target_http_pattern_equals_alone.bad.yaml:9:13: http.answers[0]: has no field to look at; write field: /node/value
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  responses: [{is: fail, equals: "7"}]
  read: {url: "/${key}", value: /v}
  write: {method: PUT, url: "/${key}", body: "${value}"}
