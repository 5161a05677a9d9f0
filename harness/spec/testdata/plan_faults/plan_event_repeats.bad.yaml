# error: plan_event_repeats.bad.yaml:6:13: nemesis.faults[0].kill: when cannot be combined with repeat; remove one of them
name: x
nodes: 5
nemesis:
  faults:
    - kill: {when: {elected: 1}, repeat: 3}
