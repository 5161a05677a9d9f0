# error: plan_upgrade_kinds.bad.yaml:5:17: nemesis.faults[0].upgrade.kinds: unknown key; choose from targets, keep, duration, at, when, hold, within
name: x
nemesis:
  faults:
    - upgrade: {kinds: [roll]}
