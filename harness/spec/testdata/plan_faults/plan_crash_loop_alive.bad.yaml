# error: plan_crash_loop_alive.bad.yaml:6:27: nemesis.faults[0].crash-loop.alive: "0" has no unit; use a duration such as 200ms, 60s or 1m30s
name: x
nodes: 5
nemesis:
  faults:
    - crash-loop: {alive: 0}
