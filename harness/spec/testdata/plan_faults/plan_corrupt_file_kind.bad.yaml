# error: plan_corrupt_file_kind.bad.yaml:6:30: nemesis.faults[0].corrupt-file.kinds[0]: unknown kind of corruption "melt"; choose from bit-flip, truncate, wipe
name: x
nodes: 5
nemesis:
  faults:
    - corrupt-file: {kinds: [melt]}
