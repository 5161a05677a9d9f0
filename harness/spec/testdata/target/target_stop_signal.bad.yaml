# error: target_stop_signal.bad.yaml:8:14: stop-signal: unknown signal "SIGKILL"; choose from SIGTERM, SIGINT, SIGQUIT, SIGHUP, SIGUSR1, SIGUSR2
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
stop-signal: SIGKILL
