# error: target_http_pattern_field_alone.bad.yaml:9:33: http.responses[0].field: requires exactly one of equals: VALUE and exists: true|false
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  responses: [{is: fail, field: /code}]
  read: {url: "/${key}", value: /v}
  write: {method: PUT, url: "/${key}", body: "${value}"}
