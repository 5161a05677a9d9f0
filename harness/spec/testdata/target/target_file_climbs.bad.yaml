# error: target_file_climbs.bad.yaml:8:9: files.${data}/../../x: "${data}/../../x" is not a file inside the node's directory; use a path such as ${data}/zoo.cfg
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
files: {"${data}/../../x": "${id}"}
