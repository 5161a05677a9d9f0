# error: plan_check_memory_limit.bad.yaml:3:23: check.memory-limit: expected a size, got "4 gigabytes"; use a size such as 512MiB or 4GiB
name: x
check: {memory-limit: 4 gigabytes}
