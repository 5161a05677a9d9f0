name: x
binary: x
command: [x]
endpoint: ${ip}:1
ready: {tcp: "${ip}:1"}
client: lines
lines:
  until: '\r\n'
  read: {send: "GET ${key}", value: {matches: '^(\d+)$'}}
  write: {send: "SET ${key} ${value}", responses: [{is: ok, text: OK}]}
