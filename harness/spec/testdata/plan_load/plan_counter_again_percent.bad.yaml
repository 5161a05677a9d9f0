# error: plan_counter_again_percent.bad.yaml:3:43: workload.resend-percent: 101 is out of range; use a value from 0 to 100
name: x
workload: {name: counter, resend-percent: 101}
