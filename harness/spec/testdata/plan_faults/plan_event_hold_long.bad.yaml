# error: plan_event_hold_long.bad.yaml:6:40: nemesis.faults[0].kill.hold: must be at most 500ms, because the target is blocked during the hold
name: x
nodes: 5
nemesis:
  faults:
    - kill: {when: {elected: 1}, hold: 2s}
