# L is cut off while F receives its snapshot. F waits for the rest, and responds to no request for its vote.
# TCP keepalive ends that wait, and with it the outage, after 151 s.
name: interrupted-snapshot
description: A follower takes part in elections after the sender of its snapshot has become unreachable
nodes: 3
knobs: {snapshots: often}
steps:
  - await: {leader: L, followers: [F, G]}
  - kill: {as: behind, nodes: F}
  - bulk: {at: L, writes: 120, bytes: 4KiB}
  - sleep: 1s
  - delay: {as: slow, from: L, to: F, by: 50ms}  # the transfer then takes long enough to interrupt it
  - cut: {as: isolated, between: L, and: [F, G], when: {line: creating new snapshot, at: F}, within: 20s}
  - heal: behind
  - await: {injected: isolated, within: 20s}
  - await: {leader: M, not: L, within: 15s}
  - invoke: {at: M, write: 1}
