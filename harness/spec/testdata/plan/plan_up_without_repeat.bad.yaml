# error: plan_up_without_repeat.bad.yaml:5:18: nemesis.faults[0].kill.up: requires repeat; add repeat: 10, for example, or remove this key
name: x
nemesis:
  faults:
    - kill: {up: 10ms}
