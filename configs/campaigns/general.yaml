# For bugs that nobody has thought of: short runs and scenarios that are drawn, and the directed tests, as they are and
# varied. On a server of yours: ordeal campaign general --target ./my-server.yaml --stop-on-failure
name: general
budget: 10m
plans:
  - {plan: general, weight: 2}
  - {scenario: drawn, weight: 6}
  - {scenario: varied, weight: 1}
  - {scenario: all, weight: 3, times: 1}  # once each, since a directed test does the same every time
