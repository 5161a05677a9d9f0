# Every key, none of them at its default.
name: full-1.0_x
target: ./targets/my raft.yaml
nodes: 7
spares: 2
duration: 1m30s
seed: 18446744073709551615
clients: 3
rate: 1500.5
timeout: 1.5s
pin: n7
workload:
  name: register
  keys: 2
  operations-per-key: 50
  read: local
  mix: {read: 1, write: 0, cas: 3}
  readers: 2
nemesis:
  interval: 10s
  duration: 2s
  max-concurrent: 7
  faults:
    - kill: {targets: [one, minority, majority, minority-third, leader, followers, all, [n7, n1]], duration: 1s..2s}
    - stop: {targets: [[n2]]}
    - pause: {duration: 200ms..5s}
    - partition:
        kinds: [isolate-one, isolate-leader, halves, minority-third, majorities-ring, bridge, one-way, random-graph]
        scope: clients
    - partition: {kinds: [partial, leader-bridge, leader-edge, graph], graphs: [1, 4398046511103]}
    - kill
    - kill: {targets: [one], programs: [server, sentinel], repeat: 10, up: 1ms..80ms}
    - kill: {targets: [event, leader], when: {fsync: 3, file: wal/0, at: leader}, hold: 20ms, within: 2s}
    - transfer: {when: [{elected: 1}, {acknowledged: 40}, {append: 2}]}
    - partition: {when: {line: 'took "a" \ snapshot', at: follower}}
    - stop: {targets: [event], when: {behind: 100, at: n2}}
    - disk-full: {targets: [event], when: {synced: 1}}
    - pause: {targets: [leader], programs: [any], repeat: 90, down: 10ms..20ms, up: 1ms..2ms}
    - partition:
    - transfer
    - membership:
        kinds: [add, remove-follower, remove-leader, remove-two, replace, promote]
        min-voters: 5
    - membership
    - power-failure: {targets: [all, [n1]], torn: true, duration: 300ms}
    - power-failure
    - io-error: {targets: [leader], calls: [fsync, rename], errors: [ENOSPC]}
    - slow-disk: {targets: [minority], delay: 5ms..900ms}
    - disk-full: {targets: [followers]}
    - packets:
        kinds: [delay, loss, duplicate, reorder, corrupt, corrupt-payload, rate, reset, late]
        links: [all, one-link, one-node, leader, from-leader, to-leader, random]
        scope: peers
        delay: 75ms
        jitter: 50ms
        distribution: pareto
        delay-correlation: 0
        percent: 50
        correlation: 10
        kbit: 500
        period: 250ms
        duration: 1s..3s
    - packets
    - clock:
        kinds: [strobe, drift]
        clocks: [both, wall]
        targets: [leader]
        by: 4ms..262s
        rate: 0.01..1.25
        period: 2ms
        duration: 3s
    - clock
    - upgrade: {targets: [all, [n2]], keep: true, duration: 1s}
    - upgrade
    - corrupt-file: {targets: [minority], kinds: [truncate], beyond-minority: true}
    - crash-loop: {targets: [one], times: 3, alive: 1ms..80ms, down: 5ms}
    - crash-loop
    - starve: {targets: [minority], share: 40, period: 10ms..2s}
    - starve
    - corrupt-file: {kinds: [wipe]}
knobs: {timing: fast, snapshots: often}
checks: [liveness, linearizable]
recovery: {within: 5s}
check: {time-limit: 1h, memory-limit: 512MiB}
