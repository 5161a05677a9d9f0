# error: target_disk_names.bad.yaml:8:24: disk.directory-sync: unknown directory sync mode "safe"; choose from strict, journaled
name: t
binary: t
command: ["${binary}"]
ready: {http: "http://${ip}:80/"}
client: raftd
endpoint: ${ip}:80
disk: {directory-sync: safe}
