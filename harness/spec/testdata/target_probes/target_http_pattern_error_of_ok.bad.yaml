# error: target_http_pattern_error_of_ok.bad.yaml:9:44: http.responses[0].error: applies only to the outcomes fail, info and impossible, not to ok; remove it
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  responses: [{is: ok, status: 204, error: fine}]
  read: {url: "/${key}", value: /v}
  write: {method: PUT, url: "/${key}", body: "${value}"}
