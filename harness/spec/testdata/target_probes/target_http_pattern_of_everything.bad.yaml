# error: target_http_pattern_of_everything.bad.yaml:9:15: http.responses[0]: this rule would match every response; add status, text, matches or field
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
