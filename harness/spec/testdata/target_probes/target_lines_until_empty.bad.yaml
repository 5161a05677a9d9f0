# error: target_lines_until_empty.bad.yaml:9:10: lines.until: the pattern matches an empty response; describe the last bytes, such as 'END\r\n'
name: x
binary: x
command: [x]
endpoint: ${ip}:1
ready: {tcp: "${ip}:1"}
client: lines
lines:
  until: '.*'
  read: {send: "GET ${key}", value: {matches: '^(\d+)$'}}
  write: {send: "SET ${key} ${value}", responses: [{is: ok, text: OK}]}
