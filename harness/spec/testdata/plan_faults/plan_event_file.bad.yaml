# error: plan_event_file.bad.yaml:6:39: nemesis.faults[0].kill.when.file: applies only to the fsync and synced events; remove it
name: x
nodes: 5
nemesis:
  faults:
    - kill: {when: {elected: 1, file: x}}
