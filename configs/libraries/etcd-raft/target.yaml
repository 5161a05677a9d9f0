# A test server on etcd-io/raft.
extends: raft-server-full
name: etcd-raft
binary: ${here}/server
install: run build.sh in the directory of this target file; it needs Go 1.26 or later
command: ["${binary}", "--id=${id}", "--cluster=${nodes:{id}={ip}:7100}", "--http=${ip}:8100", "--data=${data}"]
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
  log-tail: {usual: [], none: [--log-tail=0]}
  batches: {usual: [], small: [--batch-bytes=256]}
  inflight: {usual: [], one: [--max-inflight=1]}
  appends: {usual: [], synchronous: [--sync-appends]}
  elections: {usual: [], without-pre-vote: [--no-pre-vote]}
activities: {snapshot-save: saved a local snapshot, snapshot-install: "saved the leader's snapshot"}
raft-events: {log: stdout}
log-alarms: ["panic", "fatal"]
