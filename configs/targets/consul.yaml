# Consul's key-value store over HTTP, with the short timeouts that its makers recommend for production.
name: consul
binary: consul
install: micromamba create -p ~/consul -c conda-forge consul=1.7.3, then PATH=~/consul/bin:$PATH
version: {command: ["${binary}", version], pattern: 'Consul v(\d\S*)', at-least: 1.7}
files:  # left to itself it removes a server that is silent for ten seconds, and a majority of the nodes is none of its voters
  "${folder}/consul.hcl": disable_update_check = true performance { raft_multiplier = 1 } autopilot { cleanup_dead_servers = false }
setup:  # its own node-id is not synced, and after a power failure it would not start with what is left of it
  - {when: before-start, command: [sh, -c, "printf 00000000-0000-0000-0000-%012d ${id} >${data}/node-id"]}
command:  # as many servers make the cluster as there are words that name one
  - sh
  - -c
  - >-
    exec ${binary} agent -server -node=${node} -data-dir=${data} -config-file=${folder}/consul.hcl
    -bind=${ip} -client=${ip} -dns-port=-1 -serf-wan-port=-1 -bootstrap-expect=$# -retry-interval=1s "$@"
  - sh
  - ${nodes words:-retry-join={ip}}
ready: {http: "http://${ip}:8500/v1/status/leader", matches: ':8300"', within: 60s}
leader: {http: "http://${ip}:8500/v1/agent/self", field: /Stats/raft/state, equals: Leader, term: /Stats/raft/term}
election_timeout: 1s
client: http
endpoint: ${ip}:8500
http:
  answers: [{is: fail, status: 500, text: "No cluster leader", error: no-leader}]
  read: {url: "/v1/kv/${key}?consistent", value: /0/Value, encoding: base64, answers: [{is: absent, status: 404}]}
  read-local: {url: "/v1/kv/${key}?stale", value: /0/Value, encoding: base64, answers: [{is: absent, status: 404}]}
  write: {method: PUT, url: "/v1/kv/${key}", body: "${value}", answers: [{is: ok, status: 200, text: "true"}]}
  cas:
    version: /0/ModifyIndex
    method: PUT
    url: /v1/kv/${key}?cas=${version}
    body: ${value}
    answers: [{is: ok, status: 200, text: "true"}, {is: mismatch, status: 200, text: "false"}]
  cas-absent:
    method: PUT
    url: /v1/kv/${key}?cas=0
    body: ${value}
    answers: [{is: ok, status: 200, text: "true"}, {is: mismatch, status: 200, text: "false"}]
peer_port: 8300
log_alarms: ["panic:", "fatal error:", "DATA RACE"]
disk: {names: journaled}  # it syncs raft's log, and not the folder that this is made in
