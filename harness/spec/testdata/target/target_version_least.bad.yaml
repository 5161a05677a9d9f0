# error: target_version_least.bad.yaml:8:65: version.at-least: invalid version "1.x"; use numbers separated by dots, such as 3.4.1
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
version: {command: [x, --version], pattern: "x (.*)", at-least: 1.x}
