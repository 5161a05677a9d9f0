# error: plan_membership_too_few_voters.bad.yaml:6:7: nemesis.faults[0]: remove-follower would leave 2 of 3 voters, but min-voters is 3; increase nodes or lower min-voters
name: x
nodes: 3
nemesis:
  faults:
    - membership
