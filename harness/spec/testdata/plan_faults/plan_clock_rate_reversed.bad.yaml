# error: plan_clock_rate_reversed.bad.yaml:4:27: nemesis.faults[0].clock.rate: the range "2..0.5" is reversed; use rates from 0.01 to 100, such as 0.5..2 (to stop a clock, use the kind freeze)
name: x
nemesis:
  faults: [{clock: {rate: 2..0.5}}]
