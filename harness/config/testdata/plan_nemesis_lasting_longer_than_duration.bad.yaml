# error: plan_nemesis_lasting_longer_than_duration.bad.yaml:5:12: nemesis.duration: 40s..50s does not fit into a duration of 30s; let faults last less, or the run longer
name: x
duration: 30s
nemesis:
  duration: 40s..50s
  faults: [kill]
