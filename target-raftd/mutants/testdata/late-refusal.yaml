# While the leader L is paused, C wins a pre-vote and gets the vote of H. L resumes, and renews its lease with X and Y.
# H then refuses an old pre-vote request of X, which tells X the new term, and X votes for C. Only some seeds have this order.
name: late-refusal
description: A node on which a lease rests grants no vote, even after a late response has told it a new term
nodes: 5
steps:
  - await: {leader: L, followers: [X, Y, C, H]}
  - invoke: {by: a, at: L, write: 1}
  - await: {caught-up: [X, Y, C, H], with: L}
  - cut: {as: aside, between: [L, Y], and: [C, H]}
  - cut: {as: apart, between: Y, and: X}
  - delay: {as: late, from: X, to: H, by: 280ms}
  - delay: {as: slow, from: C, to: X, by: 160ms}
  - pause: L
  - await: {line: ": candidate,", in: C}
  - resume: L
  - sleep: 15ms
  - cut: {as: alone, between: L, and: X}
  - heal: slow
  - sleep: 160ms
  - invoke: {by: c, at: C, write: 2, expect: [ok, fail, info], timeout: 30ms}
  - invoke: {by: b, at: L, read: lease, expect: [ok, fail, info], timeout: 100ms}
  - heal: all
