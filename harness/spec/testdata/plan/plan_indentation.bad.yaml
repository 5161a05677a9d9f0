# error: plan_indentation.bad.yaml:3:7: invalid YAML: illegal map value; check quotes, brackets and indentation
name: x
 nodes: 3
