# Ratis 3.3.0 does not sync a snapshot that it receives, so it fails this scenario:
#   ordeal scenario bugs/installed-snapshot.yaml --target ./target.yaml
name: installed-snapshot
description: A follower survives a power failure after it has installed a snapshot
knobs: {snapshots: often}
steps:
  - await: {leader: L, followers: [F, G]}
  - kill: F
  - repeat:
      times: 60
      steps:
        - invoke: {at: L, write: 1}
  - start: F
  - await: {caught-up: F, with: L, within: 30s}
  - invoke: {at: L, write: 2}
  - await: {caught-up: F, with: L}
  - power-failure: {as: dark, nodes: [F]}
  - heal: dark
  - await: {caught-up: F, with: L, within: 30s}
