# error: target_words_without_extends.bad.yaml:8:8: extra-args: adds to the command of another target; write extends: with its name, or put them into command
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
extra-args: [--more]
