# error: plan_clock_monotonic_with_leases.bad.yaml:5:3: nemesis: lease reads rely on the monotonic clock, so this clock fault could cause stale reads in a correct system; set clocks: [wall] in the clock fault, or workload.read: linearizable
name: x
workload: {read: lease}
nemesis:
  faults: [clock]
