# error: target_since_without_version.bad.yaml:7:26: knobs.batches.small: `since` needs the version of the server; add the key `version`, or use `extra-args` instead
name: x
binary: x
command: ["${binary}"]
client: raftd
endpoint: ${ip}:80
knobs: {batches: {small: {since: {2: [--batch]}}}}
