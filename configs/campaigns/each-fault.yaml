# Shipped targets under each kind of fault alone and under a swarm, for alarms that nobody knows: configs/targets/README.md
# says which are known, and whose they are. `ordeal campaign each-fault`
name: each-fault
seeds: [1, 2, 3]
budget: 2h
keep: {failures: 100}  # their logs say whose an alarm is
plans:
  - {plan: etcd, each-fault: yes, set: [duration=15s, rate=100, nemesis.lasting=1s..4s, nemesis.interval=4s]}
  - {plan: etcd, name: etcd/swarm, set: [duration=15s, rate=100, "nemesis={faults: swarm}"]}
  - {plan: zookeeper-sync, each-fault: yes, set: [duration=15s, rate=100, nemesis.lasting=1s..4s, nemesis.interval=4s]}
  - {plan: zookeeper-sync, name: zookeeper-sync/swarm, set: [duration=15s, rate=100, "nemesis={faults: swarm}"]}
  - {plan: nats, each-fault: yes, set: [duration=15s, rate=100, nemesis.lasting=1s..4s, nemesis.interval=4s]}
  - {plan: nats, name: nats/swarm, set: [duration=15s, rate=100, "nemesis={faults: swarm}"]}
  - {plan: redis-sentinel, each-fault: yes, set: [duration=15s, rate=100, nemesis.lasting=1s..4s, nemesis.interval=4s]}
  - {plan: redis-sentinel, name: redis-sentinel/swarm, set: [duration=15s, rate=100, "nemesis={faults: swarm}"]}
  - {plan: ovsdb, each-fault: yes, set: [duration=15s, rate=100, nemesis.lasting=1s..4s, nemesis.interval=4s]}
  - {plan: ovsdb, name: ovsdb/swarm, set: [duration=15s, rate=100, "nemesis={faults: swarm}"]}
