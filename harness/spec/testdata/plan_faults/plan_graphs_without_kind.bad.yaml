# error: plan_graphs_without_kind.bad.yaml:6:44: nemesis.faults[0].partition.graphs: applies only to partitions of the kind graph; add graph to kinds, or remove this key
name: x
nodes: 3
nemesis:
  faults:
    - partition: {kinds: [halves], graphs: [5]}
