# error: plan_event_none.bad.yaml:6:20: nemesis.faults[0].kill.when: no event is specified; add one, such as {elected: 1} (see `ordeal list faults`)
name: x
nodes: 5
nemesis:
  faults:
    - kill: {when: {at: leader}}
