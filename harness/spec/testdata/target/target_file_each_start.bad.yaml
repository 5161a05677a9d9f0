# error: target_file_each_start.bad.yaml:8:39: files.x.conf.each-start: expected a boolean, got "1"; choose from true, false
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
files: {x.conf: {text: a, each-start: 1}}
