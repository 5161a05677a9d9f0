# error: target_http_pattern_equals_alone.bad.yaml:9:15: http.responses[0]: equals and exists require a field; add one, such as field: /node/value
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
