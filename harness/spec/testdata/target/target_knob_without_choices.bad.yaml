# error: target_knob_without_choices.bad.yaml:9:17: knobs.timing: expected a non-empty map, got "fast"; specify the choices and the arguments that each one adds, such as often: [--snapshot=50]
name: x
binary: x
command: ["${binary}"]
ready: {http: "http://${ip}:80/health"}
client: raftd
endpoint: ${ip}:80

knobs: {timing: fast}
