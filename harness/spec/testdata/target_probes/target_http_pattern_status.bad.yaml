# error: target_http_pattern_status.bad.yaml:9:34: http.responses[0].status: expected an integer, got "4xx"; use a value from 100 to 599
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  responses: [{is: fail, status: 4xx}]
  read: {url: "/${key}", value: /v}
  write: {method: PUT, url: "/${key}", body: "${value}"}
