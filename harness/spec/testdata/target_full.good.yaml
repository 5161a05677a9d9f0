name: full
binary: full
install: apt-get install full
command: ["${binary}", "--name=${node}", "--id=${id}", "--listen=${ip}:1", "--data=${data}", "--all=${members}", "$HOME"]
programs: {server: {matches: ^full}, helper: {matches: "^help ", supervised: true}}
member: ${node}=${ip}:2
ready: {http: "http://${ip}:80/health", status: 204, within: 1m}
leader: {http: "http://${ip}:80/status", field: leader, equals: "${node}", term: raft_term}
client: raftd
endpoint: ${ip}:80
knobs: {pace: {usual: [], fast: ["--tick=1ms", "--of=${node}"]}, size: {small: [--size=1]}}
upgrade: {binary: full-2, command: ["${binary}", "--all=${members}"], extra-args: ["--new=${id}"], environment: {PACE: "2"}}
log-alarms: ["panic:", "fatal error"]
disk:
  corruptible: [{files: "wal/*.wal", kinds: [bit-flip, truncate], skip-tail: 64KiB}, {files: db, kinds: [truncate]}]
  corruption-messages: ["bad crc"]
  halt-messages: [storage is disabled]
