name: x
binary: x
command: [x]
endpoint: ${ip}:1
ready: {tcp: "${ip}:1"}
client: cli
cli:
  keys: integer
  read: {command: [kv, "${endpoint}", "${key}"], value: text}
  write: {command: [kv, "${endpoint}", "${key}"], stdin: "${value}"}
