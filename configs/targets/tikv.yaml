# TiKV's RawKV API: four stores, three placement drivers (PD), and three regions (adapters/tikv.py). Tried with 8.1.2.
# --binary takes a tikv-server that has its pd-server next to it. PD's own scheduling is off, so only ordeal moves replicas.
name: tikv
binary: tikv-server
install: download tikv-server and pd-server from https://tikv.org, and put both on PATH
version: {command: ["${binary}", --version], pattern: 'Release Version:\s+(\d\S*)', at-least: 8.1}
command: [sh, "${node-dir}/start.sh", "${binary}"]
environment: {TMPDIR: "${node-dir}"}  # A store locks a file there that is named after its address, which parallel runs share.
roles:
  pd:
    count: 3
    serves: false
    command: [pd-server, "--config=${node-dir}/pd.toml"]
    endpoint: ${ip}:2379
    peer-port: 2380
    ready: {http: "http://${ip}:2379/pd/api/v1/leader", within: 60s}
    leader: {http: "http://${ip}:2379/pd/api/v1/leader", field: name, equals: "${node}"}
    files:
      pd.toml: |
        name = "${node}"
        data-dir = "${data}"
        client-urls = "http://${ip}:2379"
        peer-urls = "http://${ip}:2380"
        initial-cluster = "${nodes@pd:{node}=http://{ip}:2380}"
        tick-interval = "100ms"
        election-interval = "1s"
        [dashboard]
        enable-telemetry = false
        [pd-server]
        dashboard-address = "none"
        key-type = "raw"
        [schedule]
        leader-schedule-limit = 0
        region-schedule-limit = 0
        replica-schedule-limit = 0
        merge-schedule-limit = 0
        hot-region-schedule-limit = 0
        schedulers = [{type = "evict-slow-store", disable = true}]
  store:
    count: 4
    votes: false
    after: pd
    peer-port: 20160
    ready: {http: "http://${ip}:20180/status", within: 120s}
    files:
      # TiKV takes its settings only from a file, so the knobs reach it through this script.
      start.sh: |
        cat >"${node-dir}/tikv.toml" <<END
        memory-usage-limit = "1GiB"
        pd.endpoints = [${nodes@pd:"{ip}:2379"}]
        resolved-ts.enable = false
        resource-control.enabled = false
        log-backup.enable = false
        rocksdb.max-open-files = 256
        raftdb.max-open-files = 256
        raft-engine.target-file-size = "${$}{LOG_FILE:-8MiB}"
        raft-engine.purge-threshold = "${$}{LOG_PURGE:-64MiB}"
        coprocessor.consistency-check-method = "raw"
        [server]
        addr = "${ip}:20160"
        status-addr = "${ip}:20180"
        grpc-concurrency = 2
        grpc-keepalive-time = "2s"
        raft-client-max-backoff = "1s"
        [storage]
        data-dir = "${data}"
        reserve-space = "0"
        reserve-raft-space = "0"
        block-cache.capacity = "64MiB"
        [raftstore]
        capacity = "4GiB"
        hibernate-regions = ${$}{HIBERNATE:-false}
        raft-base-tick-interval = "100ms"
        raft-heartbeat-ticks = 2
        raft-election-timeout-ticks = ${$}{ELECTION_TICKS:-10}
        raft-store-max-leader-lease = "${$}{LEASE:-900ms}"
        store-io-pool-size = ${$}{IO_THREADS:-0}
        pd-heartbeat-tick-interval = "1s"
        pd-store-heartbeat-tick-interval = "2s"
        merge-check-tick-interval = "200ms"
        merge-max-log-gap = 8
        raft-log-gc-tick-interval = "500ms"
        raft-log-gc-threshold = ${$}{LOG_ENTRIES:-50}
        raft-log-gc-count-limit = ${$}{LOG_ENTRIES:-50000}
        peer-stale-state-check-interval = "${$}{STALE_CHECK:-2s}"
        abnormal-leader-missing-duration = "${$}{STALE_CHECK:-3s}"
        max-leader-missing-duration = "${$}{STALE_CHECK:-4s}"
        consistency-check-interval = "3s"
        END
        exec "$1" --config "${node-dir}/tikv.toml"
setup:
  - {role: store, adapter: [create, "${nodes@pd:{ip}}", "${nodes@store:{node}={ip}}"], matches: '^"?done', within: 90s}
groups:
  list: {adapter: [regions]}
  role: store
  needs: pd  # A store asks PD for the addresses of the others, and does not start without it.
  status: [term, commit_index, applied_index, last_log_index, log_base]
  transfer: {adapter: [transfer-leader, "${group}", "${member.node}"], matches: '^"?done'}
  members:
    list:
      adapter: [peers, "${group}"]
      id: id
      node: {field: node, equals: "${member.node}"}
      learner: {field: role, equals: Learner}
    add: {adapter: [add-learner, "${group}", "${member.node}"], matches: '^"?done'}
    promote: {adapter: [promote, "${group}", "${member.node}"], matches: '^"?done'}
    remove: {adapter: [remove-peer, "${group}", "${member.node}"], matches: '^"?done'}
group: main
actions:
  split: {do: [{adapter: [split, "${group}"], matches: '^"?done', within: 3s}]}
  merge: {do: [{adapter: [merge, "${group}"], matches: '^"?done', within: 5s}]}  # With merge-away, the group itself ends.
  compact: {do: [{adapter: [compact], within: 5s}]}
leases: always  # RawKV has no request that bypasses a valid lease. With `lease: none`, each read uses ReadIndex.
knobs:
  lease: {usual: [], none: {environment: {LEASE: 0s}}}
  snapshots: {usual: [], often: {environment: {LOG_ENTRIES: "20"}}, always: {environment: {LOG_ENTRIES: "9"}}}
  log-files: {usual: [], small: {environment: {LOG_FILE: 64KiB, LOG_PURGE: 256KiB}}}
  appends: {usual: [], asynchronous: {environment: {IO_THREADS: "1"}}}
  idle-regions: {usual: [], hibernate: {environment: {HIBERNATE: "true"}}}
activities: {snapshot-install: begin to apply snapshot}  # A leader makes a snapshot only to send it.
election-timeout: 1s
elects-within: 30s
client: adapter
adapter: [python3, "${here}/adapters/tikv.py"]
endpoint: ${ip}:20160
log-alarms: ["[FATAL]", "[PANIC]"]
disk: {directory-sync: journaled, ignore-outside: [tikv.toml, "*_TIKV_LOCK_FILES/*"]}
