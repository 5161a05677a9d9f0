# error: target_file_outside.bad.yaml:8:9: files./etc/x.conf: "/etc/x.conf" is not a file inside the node's directory; use a path such as ${data}/zoo.cfg
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
ready: {http: "http://${ip}:80/"}
files: {/etc/x.conf: "${id}"}
