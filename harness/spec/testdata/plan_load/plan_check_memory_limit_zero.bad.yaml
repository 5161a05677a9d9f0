# error: plan_check_memory_limit_zero.bad.yaml:3:23: check.memory-limit: "0B" must be greater than zero; use a size such as 512MiB or 4GiB
name: x
check: {memory-limit: 0B}
