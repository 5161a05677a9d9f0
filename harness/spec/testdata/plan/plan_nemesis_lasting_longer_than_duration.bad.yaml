# error: plan_nemesis_lasting_longer_than_duration.bad.yaml:5:13: nemesis.duration: 40s..50s is longer than the run (30s); shorten the faults, or increase the plan's duration
name: x
duration: 30s
nemesis:
  duration: 40s..50s
  faults: [kill]
