# A test server on hashicorp/raft.
extends: raft-server-full
name: hashicorp-raft
binary: ${here}/server
install: run build.sh in the directory of this target file; it needs Go 1.25 or later
command: ["${binary}", "--id=${id}", "--cluster=${nodes:{id}={ip}:7100}", "--http=${ip}:8100", "--data=${data}"]
move: {http: "http://${ip}:8100/members/${member.id}", method: PUT, body: '{"address":"${member.ip}:7100"}'}
backup:
  save: [{http: "http://${ip}:8100/backup?file=${backup}", within: 5s}]
  restore: {after-start: [{http: "http://${ip}:8100/restore?file=${backup}", within: 30s}]}
recover: {extra-args: [--recover]}
steps-down-within: 5s
election-timeout: {usual: 500ms, fast: 200ms, slow: 1s}
knobs:
  timing:
    usual: []
    fast: [--election-timeout-ms=200]
    slow: [--election-timeout-ms=1000]
  snapshots:
    usual: []
    often: [--snapshot-entries=50]
    always: [--snapshot-entries=2]
  batches: {usual: [], small: [--batch-entries=4]}
  inflight: {usual: [], one: [--max-inflight=1], many: [--max-inflight=128]}
  elections: {usual: [], without-pre-vote: [--no-pre-vote]}
activities: {snapshot-save: snapshot complete up to, snapshot-install: Installed remote snapshot}
raft-events: {log: stdout}
log-alarms: ["panic", "fatal"]
