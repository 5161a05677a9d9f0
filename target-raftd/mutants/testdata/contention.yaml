# Hundreds of conflicting requests without faults. The test chooses the workload.
name: contention
target: raftd
nodes: 3
duration: 1s
clients: 8
workload: {name: register}
