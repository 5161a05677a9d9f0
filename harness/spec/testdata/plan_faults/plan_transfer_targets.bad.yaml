# error: plan_transfer_targets.bad.yaml:6:18: nemesis.faults[0].transfer.targets: unknown key; choose from duration, at, when, hold, within
name: x
nodes: 5
nemesis:
  faults:
    - transfer: {targets: [leader]}
