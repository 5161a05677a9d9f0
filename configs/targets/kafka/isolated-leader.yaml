# A broker that is cut off keeps leading its partitions, while the controller replaces it.
# Expected: valid with --target kafka, and lost records with --target kafka-acks-1.
name: isolated-leader
load: {workload: {name: log}, clients: 6, rate: 40, timeout: 2s}
steps:
  - sleep: 3s
  - partition: {isolate: one@broker, duration: 10s}
  - sleep: 5s
