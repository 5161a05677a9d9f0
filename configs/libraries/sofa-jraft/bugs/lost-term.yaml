# When a rename of the metadata file fails, the library deletes both the old and the new file. The node exits, and restarts in term 0.
name: lost-term
description: A node keeps its stored term when it fails to store a newer one
steps:
  - await: {leader: L, followers: [F, G]}
  - invoke: {at: L, write: 1, timeout: 10s}
  - io-error: {as: renames, nodes: F, call: rename}
  - kill: L
  - sleep: 10s
  - heal: all
  - await: {leader: M}
