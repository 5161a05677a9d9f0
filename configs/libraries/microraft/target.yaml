# A key-value server on MicroRaft. Build it with ./build.sh.
extends: raft-server-full
name: microraft
binary: java
install: install JDK 17 or later and Maven, then run ${here}/build.sh
command:
  - ${binary}
  - "@${here}/jvm.options"
  - -jar
  - ${here}/target/server.jar
  - --id=${id}
  - "--cluster=${nodes:{id}={ip}:7100}"
  - --http=${ip}:8100
  - --data=${data}
status:
  path: /status
  role: role
  term: term
  commit_index: commit_index
  applied_index: commit_index  # The library applies an entry in the step that commits it.
  last_log_index: last_log_index
  log_base: log_base
election-timeout: 2s  # The library measures heartbeats in whole seconds.
elects-within: 30s
quorums: flexible  # Two of four voters commit, and three elect a leader.
knobs:
  snapshots:
    usual: []
    often: [--snapshot-entries=50]
    always: [--snapshot-entries=2]
  batches: {usual: [], small: [--batch-entries=4]}
activities: {snapshot-save: took snapshot at term, snapshot-install: snapshot is installed at commit index}
raft-events: {log: stdout}
log-alarms: [{matches: "^fatal: "}, AssertionError, OutOfMemoryError]
