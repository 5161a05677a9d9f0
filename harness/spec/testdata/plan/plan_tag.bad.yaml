# error: plan_tag.bad.yaml:3:8: YAML tags (!name) are not supported; remove the tag
name: x
nodes: !!int 5
