name: counter
workload: {name: counter, keys: 2, operations-per-session: 7, resend-percent: 0, mix: {read: 0}}
