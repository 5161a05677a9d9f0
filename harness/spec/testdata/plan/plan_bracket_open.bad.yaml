# error: plan_bracket_open.bad.yaml:4:6: invalid YAML: end of sequence flow not found; check quotes, brackets and indentation
name: x
checks: [liveness
nodes: 3
