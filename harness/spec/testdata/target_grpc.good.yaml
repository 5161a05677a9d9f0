name: x
binary: x
command: [x]
endpoint: ${ip}:1
ready: {grpc: "${ip}:1", call: kv.Store/Status}
client: grpc
grpc:
  read: {call: kv.Store/Get, body: '{"key":"${key}"}', value: /value, responses: [{is: absent, status: NOT_FOUND}]}
  write: {call: kv.Store/Put, body: '{"key":"${key}","value":"${value}"}'}
