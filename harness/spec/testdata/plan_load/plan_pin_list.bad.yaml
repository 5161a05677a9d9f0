# error: plan_pin_list.bad.yaml:3:6: pin: expected a string, got a list; specify one value, quoted if it contains YAML syntax
name: x
pin: [n1]
