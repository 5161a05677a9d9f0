# error: plan_rate_text.bad.yaml:3:7: rate: expected a number, got "fast"; use a number such as 2000, or 0 for no limit
name: x
rate: fast
