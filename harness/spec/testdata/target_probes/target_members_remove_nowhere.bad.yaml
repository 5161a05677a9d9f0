# error: target_members_remove_nowhere.bad.yaml:11:11: members.remove.http: missing required key; specify the request's URL (${ip} is the leader's address), or use tcp or command
name: x
binary: x
command: [x]
ready: {http: "http://${ip}:80/"}
client: raftd
endpoint: ${ip}:80
members:
  list: {http: "http://${ip}/", items: members, id: id, node: {field: a, equals: b}}
  add: {http: "http://${ip}/members"}
  remove: {method: DELETE}
