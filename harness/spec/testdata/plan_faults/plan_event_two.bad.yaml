# error: plan_event_two.bad.yaml:6:41: nemesis.faults[0].kill.when.append: only one event is allowed per entry; use a list for a sequence of events
name: x
nodes: 5
nemesis:
  faults:
    - kill: {when: {elected: 1, append: 2}}
