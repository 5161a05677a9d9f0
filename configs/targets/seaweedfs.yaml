# SeaweedFS in its highly available shape. Each node runs a master, a volume server, a filer, and etcd as the filers'
# store. Tried with SeaweedFS 4.18 and etcd 3.5.30.
name: seaweedfs
binary: weed
install: micromamba install -c conda-forge seaweedfs && apt-get install etcd-server
version: {command: ["${binary}", version], pattern: 'GB (\d\S*)', at-least: 4.18}
roles:
  master:
    count: 3
    serves: false
    command: ["${binary}", -logtostderr, master, "-ip=${ip}", "-mdir=${data}/master", "-peers=${nodes:{ip}:9333}", -telemetry=false,
      -raftHashicorp, -resumeState, -defaultReplication=001, -volumeSizeLimitMB=64, -electionTimeout=1s, -heartbeatInterval=500ms]
    ready: {http: "http://${ip}:9333/cluster/status", matches: '"Leader":', within: 60s}
    leader: {http: "http://${ip}:9333/cluster/status", matches: '"IsLeader":true'}
  store:
    nodes: master
    serves: false
    command: [etcd, "--name=${node}", "--data-dir=${data}/store", --log-level=warn,
      "--listen-client-urls=http://${ip}:2379", "--advertise-client-urls=http://${ip}:2379",
      "--listen-peer-urls=http://${ip}:2380", "--initial-advertise-peer-urls=http://${ip}:2380",
      "--initial-cluster=${nodes:{node}=http://{ip}:2380}"]
    ready: {http: "http://${ip}:2379/health"}
    leader: {http: "http://${ip}:2379/v3/maintenance/status", method: POST, body: "{}", field: leader,
      equals-field: /header/member_id, term: raftTerm}
  volume:
    nodes: master
    votes: false
    serves: false
    after: master
    command: ["${binary}", -logtostderr, volume, "-ip=${ip}", "-dir=${data}/volume", -max=100, "-master=${nodes:{ip}:9333}", -preStopSeconds=0]
    ready: {tcp: "${ip}:8080"}
  filer:
    nodes: master
    votes: false
    stores: false
    after: [store, volume]
    one-at-a-time: true  # Filers that start together race to register their store.
    on-exit: restart     # A filer exits if it cannot reach its store when it starts.
    command: ["${binary}", -logtostderr, filer, "-ip=${ip}", "-master=${nodes:{ip}:9333}", "-defaultStoreDir=${data}", -localSocket=filer.sock]
    files:
      filer.toml: |
        [etcd]
        enabled = true
        servers = "${ip}:2379"
        key_prefix = "sw."
        timeout = "3s"
    ready: {http: "http://${ip}:8888/healthz"}
setup:
  - {when: before-start, command: [mkdir, "${data}/master", "${data}/volume"]}
  - {at: each, http: "http://${ip}:8888/kv/setup", method: PUT, body: "1", within: 60s}
elects-within: 30s
client: http
endpoint: ${ip}:8888
http:
  headers: {Content-Type: application/octet-stream}
  read: {url: "/kv/${key}", value: text, responses: [{is: absent, status: 404}]}
  write: {method: PUT, url: "/kv/${key}?fsync=true", body: "${value}"}
log-alarms: ["panic:", "fatal error:"]
disk: {directory-sync: journaled}
