# Ratis 3.3.0 confirms its leadership only once per commit index, so it fails this scenario:
#   ordeal scenario bugs/stale-read.yaml --target ./target.yaml
name: stale-read
description: An isolated leader confirms every read, even if its commit index has not changed
steps:
  - repeat:
      times: 5 # the election must finish before the old leader steps down
      steps:
        - await: {leader: L, followers: [F, G]}
        - invoke: {at: L, write: 1}
        - sleep: 300ms # Ratis commits a metadata entry after the write
        - invoke: {by: r, at: L, read: linearizable, sees: 1}
        - cut: {as: alone, between: L, and: [F, G]}
        - await: {leader: M, not: L}
        - invoke: {at: M, write: 2}
        - invoke: {by: r, at: L, read: linearizable, expect: [ok, fail, info], sees: 2, timeout: 500ms}
        - heal: alone
        - await: {caught-up: L, with: M}
