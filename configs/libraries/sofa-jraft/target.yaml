# A key-value server on SOFAJRaft. Build it with ./build.sh.
extends: raft-server-full
name: sofa-jraft
binary: java
install: install JDK 17 or later and Maven, then run ${here}/build.sh
command:
  - ${binary}
  - "@${here}/jvm.options"
  - -XX:SharedArchiveFile=${here}/target/server.jsa
  - -Djava.library.path=${here}/target/lib
  - -jar
  - ${here}/target/server.jar
  - --id=${id}
  - "--cluster=${nodes:{id}={ip}:7100}"
  - --http=${ip}:8100
  - --data=${data}
# Otherwise RocksDB runs ldd, which may start a 32-bit program. That disables disk faults and deterministic mode.
environment: {ROCKSDB_MUSL_LIBC: "false"}
members: {start: before-add}  # Promotion fails unless the server is running.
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
activities: {snapshot-save: wrote a local snapshot, snapshot-install: received InstallSnapshotRequest}
raft-events: {log: stdout}
log-alarms: [{matches: "^fatal: "}, AssertionError, OutOfMemoryError]
