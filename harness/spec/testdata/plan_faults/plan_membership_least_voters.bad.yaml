# error: plan_membership_least_voters.bad.yaml:6:32: nemesis.faults[0].membership.min-voters: 6 is out of range (the plan has 5 nodes); use a value from 1 to 5
name: x
nodes: 5
nemesis:
  faults:
    - membership: {min-voters: 6}
