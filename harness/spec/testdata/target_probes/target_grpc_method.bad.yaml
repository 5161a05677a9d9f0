# error: target_grpc_method.bad.yaml:9:16: grpc.read.call: invalid gRPC method "kv.Store.Get"; use PACKAGE.SERVICE/METHOD, such as kv.Store/Get
name: x
binary: x
command: [x]
endpoint: ${ip}:1
ready: {grpc: "${ip}:1", call: kv.Store/Status}
client: grpc
grpc:
  read: {call: kv.Store.Get, body: '{"key":"${key}"}', value: /value, responses: [{is: absent, status: NOT_FOUND}]}
  write: {call: kv.Store/Put, body: '{"key":"${key}","value":"${value}"}'}
