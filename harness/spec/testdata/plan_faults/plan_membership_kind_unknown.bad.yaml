# error: plan_membership_kind_unknown.bad.yaml:6:28: nemesis.faults[0].membership.kinds[0]: unknown kind of membership change "swap"; choose from add, remove-follower, remove-leader, remove-two, replace, promote
name: x
nodes: 5
nemesis:
  faults:
    - membership: {kinds: [swap]}
