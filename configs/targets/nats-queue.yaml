# NATS JetStream: a stream of three replicas whose subjects are queues (adapters/nats_queue.py).
extends: nats
name: nats-queue
setup: [{command: [python3, "${here}/adapters/nats_queue.py", "3", "${ip}:4222"], within: 60s}]
adapter: [python3, "${here}/adapters/nats_queue.py"]
