module example.com/etcd-raft

go 1.26

require (
	go.etcd.io/bbolt v1.5.0
	go.etcd.io/raft/v3 v3.7.0
	google.golang.org/protobuf v1.36.11
)

require golang.org/x/sys v0.45.0
