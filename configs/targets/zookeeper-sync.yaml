# ZooKeeper with a sync before each linearizable read. A sync is not a quorum operation, so such a read can be stale.
extends: zookeeper
name: zookeeper-sync
adapter: [python3, "${here}/adapters/zookeeper.py", sync]
