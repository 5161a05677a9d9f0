# error: target_http_without_value_pointer.bad.yaml:9:9: http.read: missing key "value"; specify a JSON pointer into the response, or value: text if the whole body is the value
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  read: {url: "/${key}"}
  write: {method: PUT, url: "/${key}", body: "${value}"}
