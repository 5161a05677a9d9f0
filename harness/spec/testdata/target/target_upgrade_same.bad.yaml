# error: target_upgrade_same.bad.yaml:8:10: upgrade: the upgrade changes nothing; specify binary, command, extra-args or environment
name: x
binary: x
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: raftd
endpoint: ${ip}:80
upgrade: {}
