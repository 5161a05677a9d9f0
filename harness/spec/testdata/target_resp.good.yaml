name: x
binary: x
command: [x]
endpoint: ${ip}:1
ready: {resp: "${ip}:1", send: [PING]}
status: {resp: "${ip}:1", send: [INFO], term: {matches: 'term:(\d+)'}}
client: resp
resp:
  read: {send: [GET, "${key}"]}
  write: {send: [SET, "${key}", "${value}"]}
