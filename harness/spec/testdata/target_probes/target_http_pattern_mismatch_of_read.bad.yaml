# error: target_http_pattern_mismatch_of_read.bad.yaml:9:54: http.read.responses[0].is: unknown outcome "mismatch"; choose from ok, absent, fail, info, not-leader, impossible
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  read: {url: "/${key}", value: /v, responses: [{is: mismatch, status: 412}]}
  write: {method: PUT, url: "/${key}", body: "${value}"}
