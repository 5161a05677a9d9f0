package main

import (
	"encoding/binary"
	"encoding/json"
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

	raft      *raft.RawNode
	storage   *storage
	transport *transport
	state     state
	conf      *pb.ConfState
	applied   uint64
	reads     []raft.ReadState // Confirmed reads that wait for their index to be applied.
}

func newNode(members map[uint64]string) *node {
	n := &node{tasks: make(chan func(), 1024), storage: openStorage(*dataDir)}
	n.transport = &transport{n, members[*id], map[uint64]string{}, map[uint64]chan *pb.Message{}}
	if n.storage.snapshotIndex == 0 && !*join {
		// The library recommends that all initial members start from the same snapshot.
		one, conf := new(uint64(1)), &pb.ConfState{Voters: slices.Sorted(maps.Keys(members))}
		n.storage.save(raft.Ready{HardState: &pb.HardState{Term: one, Commit: one}, Snapshot: &pb.Snapshot{
			Metadata: &pb.SnapshotMetadata{Index: one, Term: one, ConfState: conf},
			Data:     must(json.Marshal(state{Values: map[string]string{}, Members: members})),
		}})
	}
	n.reportStart()
	n.restore(must(n.storage.Snapshot()))
	n.raft = must(raft.NewRawNode(&raft.Config{
		ID: *id, Storage: n.storage, Applied: n.applied,
		ElectionTick: electionTicks, HeartbeatTick: 1, MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 64,
		PreVote: true, CheckQuorum: true, StepDownOnRemoval: true, DisableProposalForwarding: true,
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
			for range len(n.tasks) { // Queued tasks share one sync.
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
		old, last := n.storage.hard, must(n.storage.LastIndex())
		n.storage.save(rd)
		n.reportElection(rd, old, last)
		n.restore(rd.Snapshot)
		n.reportLog(rd, old, last)
		n.publishStatus() // Otherwise a follower could report entries that its leader seems to lack.
		for _, m := range rd.Messages {
			n.transport.send(m)
		}
		oldConf := n.conf
		for _, entry := range rd.CommittedEntries {
			n.apply(entry)
		}
		n.reads = slices.DeleteFunc(append(n.reads, rd.ReadStates...), n.finishRead)
		n.raft.Advance(rd)
		// A new member rejects a snapshot that does not list it.
		if n.conf != oldConf || n.applied-n.storage.snapshotIndex >= max(*snapshotEntries, 1) {
			n.storage.takeSnapshot(n.applied, *snapshotEntries/5, n.conf, must(json.Marshal(n.state)))
		}
		n.publishStatus()
	}
}

func (n *node) restore(snapshot *pb.Snapshot) {
	if raft.IsEmptySnap(snapshot) {
		return
	}
	n.state, n.applied = state{}, snapshot.Metadata.GetIndex()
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
