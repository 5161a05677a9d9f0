# error: plan_io_error_call_unknown.bad.yaml:6:26: nemesis.faults[0].io-error.calls[0]: unknown kind of call "sync"; did you mean fsync?
name: x
nodes: 5
nemesis:
  faults:
    - io-error: {calls: [sync]}
