# A snapshot clears the queue of F's log writer. The appends in it never complete, and all later appends wait for them.
# No fix is known: draining the queue instead fails an assertion on the index, and disabling `compose` causes a crash.
name: dropped-appends
description: A follower accepts entries after it has installed a snapshot while its disk was slow
nodes: 3
knobs: {snapshots: always}
steps:
  - await: {leader: L, followers: [F, G]}
  - invoke: {at: L, write: 1}
  - await: {caught-up: [F, G], with: L}
  - stall:
      as: slow
      nodes: F
      duration: 15s
      when: {file-operation: "create #-#-#-#-#/current/log_inprogress_#", at: F}
  - bulk: {at: L, writes: 80}
  - await: {injected: slow}
  - await: {line: successfully install the entire snapshot, in: F, within: 30s}
  - sleep: 15s  # until the stall has ended
  - kill: G
  - invoke: {at: L, write: 2}
