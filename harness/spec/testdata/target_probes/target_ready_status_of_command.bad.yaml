# error: target_ready_status_of_command.bad.yaml:7:34: ready.status: applies only to http, but this request uses command; remove it
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {command: [ping], status: 200}
