# error: plan_event_unknown.bad.yaml:6:21: nemesis.faults[0].kill.when.eclected: unknown key; did you mean elected?
name: x
nodes: 5
nemesis:
  faults:
    - kill: {when: {eclected: 1}}
