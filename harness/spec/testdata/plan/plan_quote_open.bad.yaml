# error: plan_quote_open.bad.yaml:2:7: name: "x nodes: 3 " is not a valid directory name for the store; use up to 100 letters, digits, '-', '_' and '.', and do not start with '.'
name: "x
nodes: 3
