# error: target_alarm_pattern.bad.yaml:8:31: log_alarms[1].matches: "a**" is no regular expression: bad repetition operator: **; mend it, or escape its signs with a backslash
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
log-alarms: [panic, {matches: "a**"}]
