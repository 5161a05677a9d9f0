# error: plan_packets_percent.bad.yaml:6:26: nemesis.faults[0].packets.percent: 101 is out of range; use a value from 1 to 100
name: x
nodes: 5
nemesis:
  faults:
    - packets: {percent: 101}
