# error: plan_name_hidden.bad.yaml:2:7: name: ".." is not a valid directory name for the store; use up to 100 letters, digits, '-', '_' and '.', and do not start with '.'
name: ..
