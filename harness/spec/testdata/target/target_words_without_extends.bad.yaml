# error: target_words_without_extends.bad.yaml:8:13: extra-args: requires extends; name the base target with extends, or put the arguments in command
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
extra-args: [--more]
