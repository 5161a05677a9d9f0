# error: plan_io_error_error_unknown.bad.yaml:6:27: nemesis.faults[0].io-error.errors[0]: unknown error "EACCES"; choose from EIO, ENOSPC
name: x
nodes: 5
nemesis:
  faults:
    - io-error: {errors: [EACCES]}
