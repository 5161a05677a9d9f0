# error: plan_upgrade_keep.bad.yaml:5:23: nemesis.faults[0].upgrade.keep: expected a boolean, got "maybe"; choose from true, false
name: x
nemesis:
  faults:
    - upgrade: {keep: maybe}
