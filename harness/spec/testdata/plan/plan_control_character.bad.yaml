# error: plan_control_character.bad.yaml:2:7: name: "a\x07b" is not a valid directory name for the store; use up to 100 letters, digits, '-', '_' and '.', and do not start with '.'
name: "a\x07b"
