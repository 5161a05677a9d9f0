# error: plan_graph_every_of_five.bad.yaml:6:26: nemesis.faults[0].partition.kinds: 5 nodes have too many graphs to try in one run; list some (graphs: [1]), use the kind partial or random-graph, or use at most 4 nodes
name: x
nodes: 5
nemesis:
  faults:
    - partition: {kinds: [graph]}
