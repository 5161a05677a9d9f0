# error: plan_packets_kind_unknown.bad.yaml:6:25: nemesis.faults[0].packets.kinds[0]: unknown kind of packet fault "slow"; choose from delay, loss, duplicate, reorder, corrupt, corrupt-payload, rate, reset, late
name: x
nodes: 5
nemesis:
  faults:
    - packets: {kinds: [slow]}
