# error: plan_graph_of_eight.bad.yaml:6:43: nemesis.faults[0].partition.graphs: numbered graphs support at most 7 nodes; use the kind partial or random-graph, or fewer nodes
name: x
nodes: 8
nemesis:
  faults:
    - partition: {kinds: [graph], graphs: [5]}
