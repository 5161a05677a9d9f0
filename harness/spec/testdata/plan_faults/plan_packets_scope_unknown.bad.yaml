# error: plan_packets_scope_unknown.bad.yaml:6:24: nemesis.faults[0].packets.scope: unknown scope "peer"; did you mean peers?
name: x
nodes: 5
nemesis:
  faults:
    - packets: {scope: peer}
