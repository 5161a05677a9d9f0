# error: target_lines_without_ok.bad.yaml:11:10: lines.write: an error message would count as success, because a line has no status; add a rule, such as responses: [{is: ok, matches: ^OK}]
name: x
binary: x
command: [x]
endpoint: ${ip}:1
ready: {tcp: "${ip}:1"}
client: lines
lines:
  until: '\r\n'
  read: {send: "GET ${key}", value: {matches: '^(\d+)$'}}
  write: {send: "SET ${key} ${value}"}
