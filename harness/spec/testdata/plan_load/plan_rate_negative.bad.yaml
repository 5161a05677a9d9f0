# error: plan_rate_negative.bad.yaml:3:7: rate: -1 is negative; use a number such as 2000, or 0 for no limit
name: x
rate: -1
