# error: target_http_cas_without_absent.bad.yaml:9:3: http.cas-absent: missing required key; specify the request that writes a key only if it does not exist, or remove cas and set workload.mix.cas to 0 in your plans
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
