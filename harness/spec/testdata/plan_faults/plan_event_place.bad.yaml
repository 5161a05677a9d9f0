# error: plan_event_place.bad.yaml:6:36: nemesis.faults[0].kill.when.at: does not apply to the append event; remove it
name: x
nodes: 5
nemesis:
  faults:
    - kill: {when: {append: 2, at: leader}}
