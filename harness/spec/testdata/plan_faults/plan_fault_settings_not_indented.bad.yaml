# error: plan_fault_settings_not_indented.bad.yaml:5:7: nemesis.faults[0]: expected one fault per list entry, got 2 keys (kill, targets); indent a fault's settings below its name
name: x
nemesis:
  faults:
    - kill:
      targets: [one]
