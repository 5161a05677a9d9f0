extends: raft-server-full
name: raft-rs
binary: ${here}/server
install: run build.sh in the directory of this target file (needs Rust 1.88 or later)
command: ["${binary}", "--id=${id}", "--cluster=${nodes:{id}={ip}:7100}", "--http=${ip}:8100", "--data=${data}"]
election-timeout: {usual: 300ms, fast: 100ms}
knobs:
  timing:
    usual: []
    fast: [--election-timeout-ms=100]
  snapshots:
    usual: []
    often: [--snapshot-entries=50]
    always: [--snapshot-entries=2]
raft-events: {log: stdout}
log-alarms: ["panicked at"]
