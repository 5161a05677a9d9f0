# error: plan_graph_number.bad.yaml:6:47: nemesis.faults[0].partition.graphs[1]: 64 is out of range for 3 nodes; use a graph number from 1 to 63
name: x
nodes: 3
nemesis:
  faults:
    - partition: {kinds: [graph], graphs: [5, 64]}
