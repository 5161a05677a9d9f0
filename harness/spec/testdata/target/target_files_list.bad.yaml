# error: target_files_list.bad.yaml:8:8: files: expected a non-empty map, got a list; specify paths and contents, such as "${data}/myid": "${id}"
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
files: [x.conf]
