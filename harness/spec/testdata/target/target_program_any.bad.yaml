# error: target_program_any.bad.yaml:5:12: programs: invalid program name "any"; use letters and digits ("any" is reserved)
name: x
binary: x
command: [x]
programs: {any: {matches: x}}
ready: {http: "http://x"}
client: raftd
endpoint: x
