name: every-way
binary: server
version: {command: ["${binary}", --version], pattern: 'server (\d\S*)', at-least: 3.4.1}
command: ["${binary}", "--all=${nodes:{node}=http://{ip}:2380}", "${peers args:--peer={id}@{ip}}"]
first-node-args: [--bootstrap]
other-node-args: ["--join=${first.ip}:80"]
environment: {NODE: "${node}", THREADS: 2}
files:
  "${data}/myid": "${id}"
  server.conf: {text: "${nodes lines:server.{id}={ip}:2888:3888}\n", each-start: true}
setup:
  - {when: before-start, command: ["${binary}", --init, "${data}"], within: 20s}
  - {when: first-ready, http: "http://${ip}:80/init", body: '{"peers":"${peers:{ip}}"}', status: 201}
  - {at: each, tcp: "${ip}:80", send: "hello\n", matches: "^welcome ${node}"}
ready: {tcp: "${ip}:80", send: ruok, matches: imok}
leader: {http: "http://${ip}:80/status", method: POST, body: "{}", field: /leader, equals-field: /header/member_id, term: /header/raft_term}
client: raftd
endpoint: ${ip}:80
stop-signal: SIGINT
log-alarms: ["panic:", {matches: '^\S+ FATAL '}]
