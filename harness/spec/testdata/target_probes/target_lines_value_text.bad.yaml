# error: target_lines_value_text.bad.yaml:10:9: lines.read: an error message would count as success, because a line has no status; add a pattern, such as value: {matches: '^(\d+)$'}
name: x
binary: x
command: [x]
endpoint: ${ip}:1
ready: {tcp: "${ip}:1"}
client: lines
lines:
  until: '\r\n'
  read: {send: "GET ${key}", value: text}
  write: {send: "SET ${key} ${value}", responses: [{is: ok, text: OK}]}
