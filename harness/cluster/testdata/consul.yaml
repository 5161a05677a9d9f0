# The `http` section of a target for Consul: base64 in a list, and comparison with the index of the last change.
responses:
  - {is: fail, status: 500, text: "No cluster leader", error: no-leader}
read:
  url: /v1/kv/${key}?consistent
  value: /0/Value
  encoding: base64
  responses: [{is: absent, status: 404}]
read-local:
  url: /v1/kv/${key}?stale
  value: /0/Value
  encoding: base64
  responses: [{is: absent, status: 404}]
write:
  method: PUT
  url: /v1/kv/${key}
  body: ${value}
  responses: [{is: ok, status: 200, text: "true"}]
cas:
  version: /0/ModifyIndex
  method: PUT
  url: /v1/kv/${key}?cas=${version}
  body: ${value}
  responses: [{is: ok, status: 200, text: "true"}, {is: mismatch, status: 200, text: "false"}]
cas-absent:
  method: PUT
  url: /v1/kv/${key}?cas=0
  body: ${value}
  responses: [{is: ok, status: 200, text: "true"}, {is: mismatch, status: 200, text: "false"}]
