# error: target_alarm_pattern.bad.yaml:8:31: log-alarms[1].matches: invalid regular expression "a**": bad repetition operator: **; escape special characters with a backslash to match them literally
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
log-alarms: [panic, {matches: "a**"}]
