# error: plan_disk_full_torn.bad.yaml:6:19: nemesis.faults[0].disk-full.torn: unknown key; choose from targets, duration, at, when, hold, within
name: x
nodes: 5
nemesis:
  faults:
    - disk-full: {torn: true}
