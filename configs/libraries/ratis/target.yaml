# A key-value server on Apache Ratis. Build it with ./build.sh.
extends: raft-server-full
name: ratis
binary: java
install: install JDK 17 or later and Maven, then run ${here}/build.sh
command:
  - ${binary}
  - "@${here}/jvm.options"
  - -XX:SharedArchiveFile=${here}/target/server.jsa
  - -jar
  - ${here}/target/server.jar
  - --id=${id}
  - "--cluster=${nodes:{id}={ip}:7100}"
  - --http=${ip}:8100
  - --data=${data}
members:
  start: before-add  # Ratis adds a server only after it has caught up.
  removed: exits
# Ratis 3.3.0 never syncs a directory. With `strict`, a power failure loses acknowledged writes.
disk: {directory-sync: journaled}
election-timeout: {usual: 1s, fast: 500ms}
knobs:
  timing:
    usual: []
    fast: [--election-timeout-ms=500]
  snapshots:
    usual: []
    often: [--snapshot-entries=50]
    always: [--snapshot-entries=2]
  batches: {usual: [], small: [--batch-entries=4]}
  inflight: {usual: [], one: [--max-inflight=1]}
activities: {snapshot-save: Took a snapshot, snapshot-install: successfully install the entire snapshot}
raft-events: {log: stdout}
log-alarms: [{matches: "^fatal: "}, AssertionError, OutOfMemoryError]
