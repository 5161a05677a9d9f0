package main

import (
	"encoding/binary"
	"encoding/json"
	"log"
	"maps"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

const electionTicks = 10

// node drives the library from one loop. Other goroutines use only the first three fields.
type node struct {
	tasks   chan func()
	waiting sync.Map // From request ID to chan result.
	status  atomic.Pointer[fields]

	raft           *raft.RawNode
	storage        *storage
	transport      *transport
	state          state
	conf           *pb.ConfState
	applied        uint64
	snapshotIndex  uint64 // Of the last snapshot, which may still be queued.
	last           uint64 // The end of the log, including queued entries.
	reportedCommit uint64
	durable        *pb.HardState    // The term and the vote that a crash cannot undo.
	writes         []write          // The queue of the storage.
	writing        bool             // Whether a goroutine is saving the start of that queue.
	reads          []raft.ReadState // Confirmed reads that wait for their index to be applied.
}

func newNode(members map[uint64]string) *node {
	n := &node{tasks: make(chan func(), 1024), storage: openStorage(*dataDir)}
	n.transport = &transport{n, members[*id], map[uint64]string{}, map[uint64]chan *pb.Message{}}
	if n.storage.snapshotIndex == 0 && !*join {
		// The library recommends that all initial members start from the same snapshot.
		one, conf := new(uint64(1)), &pb.ConfState{Voters: slices.Sorted(maps.Keys(members))}
		n.storage.save(write{hard: &pb.HardState{Term: one, Commit: one}, snapshot: &pb.Snapshot{
			Metadata: &pb.SnapshotMetadata{Index: one, Term: one, ConfState: conf},
			Data:     must(json.Marshal(state{Values: map[string]string{}, Members: members})),
		}})
	}
	n.durable, n.last, n.reportedCommit = n.storage.hard, n.storage.last, n.storage.hard.GetCommit()
	n.reportStart()
	n.restore(must(n.storage.Snapshot()))
	n.raft = must(raft.NewRawNode(&raft.Config{
		ID: *id, Storage: n.storage, Applied: n.applied, AsyncStorageWrites: !*syncAppends,
		ElectionTick: electionTicks, HeartbeatTick: 1, MaxSizePerMsg: *batchBytes, MaxInflightMsgs: *maxInflight,
		PreVote: !*noPreVote, CheckQuorum: true, StepDownOnRemoval: true, DisableProposalForwarding: true,
	}))
	n.publishStatus()
	return n
}

func (n *node) run() {
	ticks := time.Tick(time.Duration(*electionMillis) * time.Millisecond / electionTicks)
	for {
		select {
		case <-ticks:
			n.raft.Tick()
		case task := <-n.tasks:
			task()
			for range len(n.tasks) { // Queued tasks share one Ready.
				(<-n.tasks)()
			}
		}
		n.flush()
	}
}

func (n *node) step(m *pb.Message) {
	// A Ready shows only the final state. If it spanned two terms or a snapshot, the events
	// could omit a vote or an entry that this server acknowledges.
	if m.GetTerm() > n.raft.BasicStatus().GetTerm() || m.GetType() == pb.MsgTimeoutNow || m.GetType() == pb.MsgSnap {
		n.flush()
	}
	_ = n.raft.Step(m) // The library rejects responses from removed members.
}

func (n *node) flush() {
	for n.raft.HasReady() {
		rd := n.raft.Ready()
		if len(rd.Entries) > 0 {
			n.last = rd.Entries[len(rd.Entries)-1].GetIndex()
		} else if !raft.IsEmptySnap(rd.Snapshot) {
			n.last = rd.Snapshot.Metadata.GetIndex()
		}
		n.reportDecisions(rd)
		n.publishStatus() // Otherwise a follower could report entries that its leader seems to lack.
		if *syncAppends {
			n.store(write{hard: rd.HardState, snapshot: rd.Snapshot, entries: rd.Entries, mustSync: rd.MustSync})
			n.deliver(rd.Messages)
			n.applyAll(rd.CommittedEntries)
			n.raft.Advance(rd)
		} else {
			n.deliver(rd.Messages)
		}
		n.reads = append(n.reads, rd.ReadStates...)
	}
	n.reads = slices.DeleteFunc(n.reads, n.finishRead)
	n.publishStatus()
}

func (n *node) deliver(messages []*pb.Message) {
	for _, m := range messages {
		switch m.GetTo() {
		case raft.LocalAppendThread:
			hard := &pb.HardState{Term: m.Term, Vote: m.Vote, Commit: m.Commit}
			// Responses need a sync. A new term or vote gets one regardless, because the events report it.
			mustSync := len(m.Entries) > 0 || !raft.IsEmptyHardState(hard) &&
				(len(m.Responses) > 0 || raft.MustSync(hard, n.durable, 0))
			n.store(write{hard: hard, snapshot: m.Snapshot, entries: m.Entries, mustSync: mustSync, responses: m.Responses})
		case raft.LocalApplyThread:
			n.applyAll(m.Entries)
			n.deliver(m.Responses)
		case *id:
			_ = n.raft.Step(m)
		default:
			n.transport.send(m)
		}
	}
}

func (n *node) store(w write) {
	if *syncAppends {
		n.storage.save(w)
		n.finishWrite(w)
		return
	}
	n.writes = append(n.writes, w)
	n.startWrites()
}

// startWrites saves the queue on another goroutine. Writes that are queued meanwhile share the next sync.
func (n *node) startWrites() {
	if n.writing || len(n.writes) == 0 {
		return
	}
	n.writing = true
	batch := n.writes
	go func() {
		n.storage.save(batch...)
		n.tasks <- func() {
			for _, w := range batch {
				n.finishWrite(w)
			}
			n.writes, n.writing = n.writes[len(batch):], false
			n.startWrites()
		}
	}()
}

func (n *node) finishWrite(w write) {
	if w.local {
		log.Print("saved a local snapshot")
		return
	}
	if !raft.IsEmptyHardState(w.hard) {
		reportVote(n.durable, w.hard)
		n.durable = w.hard
	}
	if !raft.IsEmptySnap(w.snapshot) {
		n.restore(w.snapshot)
		log.Print("saved the leader's snapshot")
	}
	reportLog(w)
	n.deliver(w.responses)
}

func (n *node) applyAll(entries []*pb.Entry) {
	oldConf := n.conf
	for _, entry := range entries {
		n.apply(entry)
	}
	// A new member rejects a snapshot that does not list it.
	if n.conf != oldConf || len(entries) > 0 && n.applied-n.snapshotIndex >= *snapshotEntries {
		last := entries[len(entries)-1]
		n.snapshotIndex = n.applied
		n.store(write{local: true, snapshot: &pb.Snapshot{
			Metadata: &pb.SnapshotMetadata{Index: last.Index, Term: last.Term, ConfState: n.conf},
			Data:     must(json.Marshal(n.state)),
		}})
	}
}

func (n *node) restore(snapshot *pb.Snapshot) {
	if raft.IsEmptySnap(snapshot) {
		return
	}
	n.state, n.applied = state{}, snapshot.Metadata.GetIndex()
	n.snapshotIndex = n.applied
	check(json.Unmarshal(snapshot.Data, &n.state))
	emit("snapshot", fields{"index": n.applied, "term": snapshot.Metadata.GetTerm(), "hash": n.state.Hash})
	n.configure(snapshot.Metadata.ConfState)
}

func (n *node) configure(conf *pb.ConfState) {
	n.conf = conf
	maps.Copy(n.transport.addresses, n.state.Members)
	emit("configuration", fields{"voters": conf.Voters})
}

func (n *node) apply(entry *pb.Entry) {
	if entry.GetType() == pb.EntryConfChange {
		change := &pb.ConfChange{}
		check(proto.Unmarshal(entry.Data, change))
		n.respond(change.GetId(), n.applyChange(change), "")
	} else if len(entry.Data) > 0 {
		var c command
		check(json.Unmarshal(entry.Data, &c))
		if n.state.put(c) {
			n.respond(c.Request, http.StatusOK, "")
		} else {
			n.respond(c.Request, http.StatusPreconditionFailed, "")
		}
	}
	n.applied = entry.GetIndex()
	emit("apply", fields{"index": n.applied, "term": entry.GetTerm(), "hash": n.state.Hash})
}

// applyChange validates a change after the commit, where all servers decide alike.
func (n *node) applyChange(change *pb.ConfChange) int {
	member := change.GetNodeId()
	_, known := n.state.Members[member]
	switch {
	case change.GetType() == pb.ConfChangeAddLearnerNode:
		if known {
			return http.StatusOK // A repeated request must not demote a voter.
		}
		n.state.Members[member] = string(change.Context)
	case !known:
		return http.StatusNotFound
	case change.GetType() == pb.ConfChangeRemoveNode:
		if slices.Equal(n.conf.Voters, []uint64{member}) {
			return http.StatusConflict // The library panics without voters.
		}
		delete(n.state.Members, member)
	}
	n.configure(n.raft.ApplyConfChange(change))
	return http.StatusOK
}

func (n *node) startRead(request uint64, key string) error {
	if n.raft.BasicStatus().Lead == raft.None {
		return raft.ErrProposalDropped // The library would drop the read silently.
	}
	n.raft.ReadIndex(append(binary.BigEndian.AppendUint64(nil, request), key...))
	return nil
}

func (n *node) finishRead(read raft.ReadState) bool {
	if read.Index > n.applied {
		return false
	}
	request, key := binary.BigEndian.Uint64(read.RequestCtx), string(read.RequestCtx[8:])
	if value, found := n.state.Values[key]; found {
		n.respond(request, http.StatusOK, value)
	} else {
		n.respond(request, http.StatusNotFound, "")
	}
	return true
}
