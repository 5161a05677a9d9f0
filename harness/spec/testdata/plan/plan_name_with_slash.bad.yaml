# error: plan_name_with_slash.bad.yaml:2:7: name: "nightly/etcd" is not a valid directory name for the store; use up to 100 letters, digits, '-', '_' and '.', and do not start with '.'
name: nightly/etcd
