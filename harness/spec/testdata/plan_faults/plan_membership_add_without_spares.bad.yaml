# error: plan_membership_add_without_spares.bad.yaml:6:19: nemesis.faults[0].membership: the kind add needs a spare node; set spares: 1 at the top level of the plan, or remove add from kinds
name: x
nodes: 5
nemesis:
  faults:
    - membership: {kinds: [replace, add]}
