# error: plan_fault_unknown.bad.yaml:5:7: nemesis.faults[0]: unknown fault "kil"; did you mean kill?
name: x
nemesis:
  faults:
    - kil: {targets: [one]}
