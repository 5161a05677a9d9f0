# error: plan_clock_key_unknown.bad.yaml:4:21: nemesis.faults[0].clock.offset: unknown key; choose from targets, kinds, clocks, by, rate, period, duration, at, when, hold, within
name: x
nemesis:
  faults: [{clock: {offset: 3s}}]
