# error: plan_event_hold_alone.bad.yaml:6:20: nemesis.faults[0].kill.hold: requires a trigger; add one, such as when: {elected: 1}, or remove this key
name: x
nodes: 5
nemesis:
  faults:
    - kill: {hold: 20ms}
