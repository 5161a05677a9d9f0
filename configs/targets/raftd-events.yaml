# raftd with Raft events, so that a report names the first broken rule. See docs/reference/raft-events.md.
extends: raftd
name: raftd-events
extra-args: [--events]
raft-events: {log: stdout}
