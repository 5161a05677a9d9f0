# The `http` section of a target, here for the v2 API of etcd: form fields, comparison with a value.
headers: {Content-Type: application/x-www-form-urlencoded}
read:
  url: /v2/keys/${key}?quorum=true
  value: /node/value
  responses: [{is: absent, status: 404, field: /errorCode, equals: "100"}]
write: {method: PUT, url: "/v2/keys/${key}", body: "value=${value}"}
cas:
  method: PUT
  url: /v2/keys/${key}?prevValue=${expected}
  body: value=${value}
  responses:
    - {is: mismatch, status: 412, field: /errorCode, equals: "101"}
    - {is: mismatch, status: 404, field: /errorCode, equals: "100"}
cas-absent:
  method: PUT
  url: /v2/keys/${key}?prevExist=false
  body: value=${value}
  responses: [{is: mismatch, status: 412, field: /errorCode, equals: "105"}]
