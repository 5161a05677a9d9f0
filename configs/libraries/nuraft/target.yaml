# A test server on eBay's NuRaft.
extends: raft-server-full
name: nuraft
binary: ${here}/server
install: install NuRaft, and run build.sh in the directory of this target file
command: ["${binary}", "--id=${id}", "--cluster=${nodes:{id}={ip}:7100}", "--http=${ip}:8100", "--data=${data}"]
members: {start: before-add, leader-removable: false}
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
  batches: {usual: [], small: [--batch-entries=4]}
  inflight: {usual: [], many: [--stream-entries=128]}
activities: {snapshot-save: compact the log store if needed, snapshot-install: is successfully applied}
raft-events: {log: stdout}
log-alarms: [{matches: "^fatal: "}, may indicate data loss, there must be a bug]
