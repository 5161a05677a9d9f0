# error: plan_clock_kind_unknown.bad.yaml:4:29: nemesis.faults[0].clock.kinds[0]: unknown kind of clock change "leap"; choose from jump, drift, strobe, freeze
name: x
nemesis:
  faults: [{clock: {kinds: [leap]}}]
