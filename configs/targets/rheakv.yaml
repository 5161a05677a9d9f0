# RheaKV, the multi-group store of SOFAJRaft: three regions that can split, without a placement driver
# (rheakv/Server.java). Tried with 1.3.15.bugfix and OpenJDK 17.
name: rheakv
binary: rheakv-server
install: ${here}/rheakv/install.sh ~/rheakv && export PATH=$PATH:~/rheakv/bin
command: ["${binary}", "${node}", "${ip}", "${data}", "${nodes:{ip}:7100}"]
environment: {ROCKSDB_MUSL_LIBC: "false"}  # Otherwise RocksDB runs ldd, which may disable disk faults.
ready: {http: "http://${ip}:8100/groups", within: 60s}
roles:
  store: {count: 3, votes: false}
groups:
  list: {http: "http://${ip}:8100/groups"}
  transfer: {http: "http://${ip}:8100/transfer/${group}/${member.ip}"}
actions:
  split: {do: [{http: "http://${ip}:8100/split", within: 3s}]}
  snapshot: {do: [{http: "http://${ip}:8100/snapshot", within: 3s}]}
peer-port: 7100
election-timeout: 1s
elects-within: 40s
client: http
endpoint: ${ip}:8100
http:
  read: {url: "/get/${key}", value: text, responses: [{is: absent, status: 404}]}
  write: {method: POST, url: "/put/${key}/${value}"}
unsupported: {faults: [io-error, disk-full]}  # After a write error, a region stops until its server is restarted.
log-alarms: [AssertionError, OutOfMemoryError]
disk: {directory-sync: journaled}
