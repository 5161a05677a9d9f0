# error: plan_alias_alone.bad.yaml:3:9: invalid YAML: the referenced anchor is not defined; check quotes, brackets and indentation
name: x
target: *a
