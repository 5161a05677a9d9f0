name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: http
endpoint: ${ip}:80
http:
  read: {url: "/${key}", value: /v}
  write: {method: PUT, url: "/${key}", body: "${value}"}
  cas: {url: "/${key}?was=${expected}", body: "${value}", responses: [{is: mismatch, status: 412}]}
