# error: target_list.bad.yaml:2:1: expected a target, got a list; use keys and values, such as name: raftd
- name: etcd
