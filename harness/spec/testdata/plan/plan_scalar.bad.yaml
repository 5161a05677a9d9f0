# error: plan_scalar.bad.yaml:2:1: expected a plan, got "quickstart"; use keys and values, such as name: quickstart
quickstart
