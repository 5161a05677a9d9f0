# error: target_upgrade_key.bad.yaml:8:11: upgrade.flags: unknown key; choose from image, binary, command, extra-args, environment, downgrade
name: x
binary: x
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: raftd
endpoint: ${ip}:80
upgrade: {flags: [--new]}
