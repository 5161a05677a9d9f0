# Append-only logs on Kafka, while controllers and brokers fail. Expected verdict: valid.
name: log
target: kafka
nodes: 6
duration: 40s
clients: 6
rate: 50
timeout: 3s
workload: {name: log}
nemesis:
  interval: 6s
  duration: 5s..10s
  faults:
    - kill: {targets: [leader@controller, one@broker]}
    - pause: {targets: [leader@controller, one@broker]}
    - partition: {isolate: [one@broker]}
availability: {within: 60s}
recovery: {within: 60s}
