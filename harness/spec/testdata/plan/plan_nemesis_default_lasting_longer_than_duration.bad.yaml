# error: plan_nemesis_default_lasting_longer_than_duration.bad.yaml:5:3: nemesis.duration: 1s..8s is longer than the run (500ms); shorten the faults, or increase the plan's duration
name: x
duration: 500ms
nemesis:
  faults: [kill]
