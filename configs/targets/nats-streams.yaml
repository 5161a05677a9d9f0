# NATS JetStream with four streams on five servers. Each stream is a Raft group, and so is the metadata. Every write is
# synced, and every read is confirmed through the log (adapters/nats_streams.py). Tried with 2.15.1.
extends: nats
name: nats-streams
install: go install github.com/nats-io/nats-server/v2@v2.15.1
version: {at-least: 2.11}
files: {server.conf: "jetstream { sync_interval: always }", synced.conf: ~}
roles:
  meta:
    count: 5
    leader: {http: "http://${ip}:8222/raftz", field: /$SYS/_meta_/state, equals: LEADER, term: /$SYS/_meta_/term}
groups:
  list: {adapter: [groups]}
  size: 3..5
  needs: meta
  status: [term, commit_index, last_log_index]
  transfer: {adapter: [transfer, "${group}", "${member.node}"]}
setup: [{adapter: [create, "${group-size}"], within: 60s}]
adapter: [python3, "${here}/adapters/nats_streams.py"]
peer-port: 6222
unsupported: {faults: [io-error, disk-full]}  # After a write error, a server disables JetStream until it is restarted.
