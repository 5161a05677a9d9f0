# error: plan_event_target_without.bad.yaml:6:13: nemesis.faults[0].kill: the target "event" requires a trigger; add one, such as when: {elected: 1}, or choose other targets
name: x
nodes: 5
nemesis:
  faults:
    - kill: {targets: [event]}
