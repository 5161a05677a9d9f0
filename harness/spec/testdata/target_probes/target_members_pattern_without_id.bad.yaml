# error: target_members_pattern_without_id.bad.yaml:9:46: members.list.matches: the pattern has no group named id; use a pattern that matches one member, such as '(?P<id>\d+)=(?P<node>\S+)'
name: x
binary: x
command: [x]
ready: {http: "http://${ip}:80/"}
client: raftd
endpoint: ${ip}:80
members:
  list: {tcp: "${ip}:80", send: LS, matches: '(\d+)@(?P<node>\S+)', node: {equals: "${member.ip}"}}
