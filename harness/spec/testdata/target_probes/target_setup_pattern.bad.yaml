# error: target_setup_pattern.bad.yaml:8:36: setup[0].matches: invalid regular expression "(": missing ): (; escape special characters with a backslash to match them literally
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
setup: [{command: [init], matches: "("}]
