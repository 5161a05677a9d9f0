# Runs etcd's own tests. Build `traffic` and `finally` from antithesis/test-template/robustness in the Go module
# go.etcd.io/etcd/tests/v3, with cgo, as robustness/singleton_driver_traffic and robustness/finally_validation.
extends: etcd
name: etcd-robustness
nodes: 3
ready: {http: "http://${ip}:2379/v3/kv/range", method: POST, body: '{"key":"AA=="}'}
actions: ~
test:
  template: ${here}/robustness
  within: 5m
  environment:
    ETCD_ROBUSTNESS_ENDPOINTS: "${nodes:{ip}:2379}"
    ETCD_ROBUSTNESS_DATA_PATHS: "${nodes:{data}}"
    ETCD_ROBUSTNESS_REPORT_PATH: ${scratch}/report
