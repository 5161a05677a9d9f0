# error: plan_tab.bad.yaml:4:1: YAML does not allow tabs for indentation; use spaces
name: x
workload:
	keys: 3
