// A key-value server on hashicorp/raft that implements ordeal's test server contract.
package main

import (
	"errors"
	"flag"
	"log"
	"net/http"
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

var (
	id              = flag.String("id", "", "ID of this server")
	cluster         = flag.String("cluster", "", "peer addresses, including this server's: ID=HOST:PORT,...")
	httpAddress     = flag.String("http", "127.0.0.1:8100", "address for clients")
	dataDir         = flag.String("data", "data", "data directory")
	join            = flag.Bool("join", false, "wait to be added to an existing cluster")
	recoverCluster  = flag.Bool("recover", false, "make the servers in --cluster the only members")
	electionMillis  = flag.Uint("election-timeout-ms", 500, "election timeout in milliseconds")
	snapshotEntries = flag.Uint64("snapshot-entries", 8192, "number of entries between snapshots")
	batchEntries    = flag.Int("batch-entries", 64, "number of entries in an append request")
	maxInflight     = flag.Int("max-inflight", raft.DefaultMaxRPCsInFlight, "depth of the replication pipeline; 1 disables it")
	noPreVote       = flag.Bool("no-pre-vote", false, "disable PreVote")
)

// timeout limits RPCs, and the wait for the library to accept a request.
const timeout = 2 * time.Second

func main() {
	flag.Parse()
	log.Fatal("fatal: ", run())
}

func run() error {
	var initial raft.Configuration
	var ownAddress string
	for peer := range strings.SplitSeq(*cluster, ",") {
		name, address, _ := strings.Cut(peer, "=")
		initial.Servers = append(initial.Servers, raft.Server{ID: raft.ServerID(name), Address: raft.ServerAddress(address)})
		if name == *id {
			ownAddress = address
		}
	}
	if ownAddress == "" {
		return errors.New("--cluster has no address for --id=" + *id)
	}
	transport, err := raft.NewTCPTransportWithConfig(ownAddress, nil,
		&raft.NetworkTransportConfig{MaxPool: 3, MaxRPCsInFlight: *maxInflight, Timeout: timeout})
	if err != nil {
		return err
	}
	store, err := openStore(*dataDir, ownAddress)
	if err != nil {
		return err
	}
	if *recoverCluster {
		if err := raft.RecoverCluster(config(), newFSM(), store, store, store, transport, initial); err != nil {
			return err
		}
	} else if !*join {
		// The first entry has no leader, so it bypasses the events.
		err := raft.BootstrapCluster(config(), store.BoltStore, store.BoltStore, store, transport, initial)
		if err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
			return err
		}
	}
	if err := store.reportStart(); err != nil {
		return err
	}
	machine := newFSM()
	node, err := raft.NewRaft(config(), machine, store, store, store, transport)
	if err != nil {
		return err
	}
	node.RegisterObserver(raft.NewObserver(nil, false, store.reportLeader))
	s := &server{node, machine}
	go s.prepareReads()
	return http.ListenAndServe(*httpAddress, s.routes())
}

func config() *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(*id)
	c.LogLevel = "INFO"
	c.ElectionTimeout = time.Duration(*electionMillis) * time.Millisecond
	c.HeartbeatTimeout = c.ElectionTimeout
	c.LeaderLeaseTimeout = c.ElectionTimeout / 2
	c.SnapshotThreshold = *snapshotEntries
	c.SnapshotInterval = 100 * time.Millisecond // The default is longer than a test.
	c.TrailingLogs = max(*snapshotEntries/5, 1)
	c.MaxAppendEntries = *batchEntries
	c.PreVoteDisabled = *noPreVote
	c.ShutdownOnRemove = false
	return c
}
