# error: target_version_without_group.bad.yaml:8:45: version.pattern: the pattern has no capture group; put parentheses around the version
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
version: {command: [x, --version], pattern: "x [0-9.]+", at-least: 1.2}
