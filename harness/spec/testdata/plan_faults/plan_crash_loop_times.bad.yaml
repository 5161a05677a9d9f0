# error: plan_crash_loop_times.bad.yaml:6:27: nemesis.faults[0].crash-loop.times: "6..2" is out of range or reversed; use a value from 1 to 100, or a range such as 2..6
name: x
nodes: 5
nemesis:
  faults:
    - crash-loop: {times: 6..2}
