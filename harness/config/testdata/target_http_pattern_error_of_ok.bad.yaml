# error: target_http_pattern_error_of_ok.bad.yaml:9:42: http.answers[0].error: names a fail, an info or an impossible reply, and this is ok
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
