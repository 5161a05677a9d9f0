# error: target_members_without_list.bad.yaml:8:10: members.list: missing required key; specify the request that lists the members
name: x
binary: x
command: [x]
ready: {http: "http://${ip}:80/"}
client: raftd
endpoint: ${ip}:80
members: {add: {http: "http://${ip}/members"}}
