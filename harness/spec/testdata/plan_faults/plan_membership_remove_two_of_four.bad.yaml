# error: plan_membership_remove_two_of_four.bad.yaml:6:19: nemesis.faults[0].membership: remove-two would leave 2 of 4 voters, but min-voters is 3; increase nodes or lower min-voters
name: x
nodes: 4
nemesis:
  faults:
    - membership: {kinds: [remove-two]}
