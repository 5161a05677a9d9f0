# error: target_grpc_status.bad.yaml:9:104: grpc.read.responses[0].status: unknown status "NOTFOUND"; did you mean NOT_FOUND?
name: x
binary: x
command: [x]
endpoint: ${ip}:1
ready: {grpc: "${ip}:1", call: kv.Store/Status}
client: grpc
grpc:
  read: {call: kv.Store/Get, body: '{"key":"${key}"}', value: /value, responses: [{is: absent, status: NOTFOUND}]}
  write: {call: kv.Store/Put, body: '{"key":"${key}","value":"${value}"}'}
