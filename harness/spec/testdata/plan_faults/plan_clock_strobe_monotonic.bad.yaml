# error: plan_clock_strobe_monotonic.bad.yaml:4:20: nemesis.faults[0].clock: only the wall clock can be strobed, because the monotonic clock cannot go backward; set clocks: [wall] or add another kind
name: x
nemesis:
  faults: [{clock: {kinds: [strobe], clocks: [monotonic, both]}}]
