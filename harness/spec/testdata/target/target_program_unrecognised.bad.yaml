# error: target_program_unrecognised.bad.yaml:5:20: programs.server.matches: missing required key; specify the regular expression that matches the program's command line, such as ^redis-sentinel
name: x
binary: x
command: [x]
programs: {server: {supervised: true}}
ready: {http: "http://x"}
client: raftd
endpoint: x
