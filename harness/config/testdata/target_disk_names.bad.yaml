# error: target_disk_names.bad.yaml:8:15: disk.directory-sync: unknown kind of names "safe"; known are strict, journaled
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: raftd
endpoint: ${ip}:80
disk: {directory-sync: safe}
