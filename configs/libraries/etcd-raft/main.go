// A key-value server on etcd-io/raft that implements ordeal's test server contract.
package main

import (
	"flag"
	"log"
	"math"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"
)

var (
	id              = flag.Uint64("id", 0, "ID of this server")
	cluster         = flag.String("cluster", "", "peer addresses, including this server's: ID=HOST:PORT,...")
	httpAddress     = flag.String("http", "127.0.0.1:8100", "address for clients")
	dataDir         = flag.String("data", "data", "data directory")
	join            = flag.Bool("join", false, "wait to be added to an existing cluster")
	electionMillis  = flag.Uint("election-timeout-ms", 500, "election timeout in milliseconds")
	snapshotEntries = flag.Uint64("snapshot-entries", 8192, "number of entries between snapshots")
	logTail         = flag.Uint64("log-tail", math.MaxUint64, "entries to keep before a snapshot (if unset, a fifth of --snapshot-entries)")
	batchBytes      = flag.Uint64("batch-bytes", 1<<20, "size limit of an append request, and of the entries to apply")
	maxInflight     = flag.Int("max-inflight", 64, "number of append requests that may wait for a follower's response")
	noPreVote       = flag.Bool("no-pre-vote", false, "disable PreVote")
	syncAppends     = flag.Bool("sync-appends", false, "use Ready and Advance instead of AsyncStorageWrites")
)

// timeout limits client requests, and the wait for an unresponsive peer.
const timeout = 2 * time.Second

func main() {
	flag.Parse()
	if *logTail == math.MaxUint64 {
		*logTail = *snapshotEntries / 5
	}
	members := map[uint64]string{}
	for peer := range strings.SplitSeq(*cluster, ",") {
		name, address, _ := strings.Cut(peer, "=")
		members[must(strconv.ParseUint(name, 10, 64))] = address
	}
	if members[*id] == "" {
		log.Fatalf("fatal: --cluster has no address for --id=%d", *id)
	}
	n := newNode(members)
	go n.transport.serve(must(net.Listen("tcp", members[*id])))
	go func() { check(http.ListenAndServe(*httpAddress, n.routes())) }()
	n.run()
}

// check stops the server on any error. After a failed write, the state of the disk is unknown.
func check(err error) {
	if err != nil {
		log.Fatal("fatal: ", err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
