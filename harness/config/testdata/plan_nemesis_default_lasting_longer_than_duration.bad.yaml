# error: plan_nemesis_default_lasting_longer_than_duration.bad.yaml:5:3: nemesis.duration: 1s..8s does not fit into a duration of 500ms; let faults last less, or the run longer
name: x
duration: 500ms
nemesis:
  faults: [kill]
