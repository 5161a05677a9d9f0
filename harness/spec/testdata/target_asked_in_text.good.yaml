name: asked-in-text
binary: server
command: ["${binary}", "${id}"]
ready: {tcp: "${ip}:80", send: "INFO\n"}
leader: {tcp: "${ip}:80", send: "INFO\n", matches: 'role=leader term=(\d+)'}
status: {send: "INFO\n", term: {matches: 'term=(\d+)'}}
client: adapter
adapter: [python3, adapter.py]
endpoint: ${ip}:80
transfer: {tcp: "${ip}:80", send: "HANDOVER ${member.id}\n", matches: DONE}
members:
  list: {tcp: "${ip}:80", send: "MEMBERS\n", matches: '(?P<id>\d+)@(?P<node>\S+)', node: {equals: "${member.ip}:81"}}
  add: {tcp: "${ip}:80", send: "ADD ${member.id} ${member.ip}:81\n", matches: DONE}
  remove: {command: [ctl, remove, "${member.id}"]}
