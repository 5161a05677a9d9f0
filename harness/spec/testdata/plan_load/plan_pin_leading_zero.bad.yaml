# error: plan_pin_leading_zero.bad.yaml:3:6: pin: unknown node "n01"; the nodes are n1 to n5
name: x
pin: n01
