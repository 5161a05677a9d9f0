# error: plan_alias.bad.yaml:2:7: YAML anchors (&name) are not supported; repeat the value where it is needed
name: &a x
target: *a
