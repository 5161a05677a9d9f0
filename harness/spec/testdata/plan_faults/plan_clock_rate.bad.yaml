# error: plan_clock_rate.bad.yaml:4:27: nemesis.faults[0].clock.rate: invalid clock rate "0..2"; use rates from 0.01 to 100, such as 0.5..2 (to stop a clock, use the kind freeze)
name: x
nemesis:
  faults: [{clock: {rate: 0..2}}]
