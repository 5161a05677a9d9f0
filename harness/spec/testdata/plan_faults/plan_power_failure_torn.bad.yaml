# error: plan_power_failure_torn.bad.yaml:6:29: nemesis.faults[0].power-failure.torn: unknown value "maybe"; choose from false, true, random
name: x
nodes: 5
nemesis:
  faults:
    - power-failure: {torn: maybe}
