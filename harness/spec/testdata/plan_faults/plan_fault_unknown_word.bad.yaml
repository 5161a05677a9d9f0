# error: plan_fault_unknown_word.bad.yaml:3:20: nemesis.faults[0]: unknown fault "weather"; choose from kill, stop, pause, partition, transfer, membership, power-failure, io-error, slow-disk, disk-full, packets, clock, corrupt-file, crash-loop, starve, upgrade, dns-failure, action
name: x
nemesis: {faults: [weather]}
