package main

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

type fields map[string]any

// emit prints a Raft event with one unbuffered write, so that events stay whole and in order.
func emit(kind string, f fields) {
	f["time"] = time.Now().UTC()
	object, _ := json.Marshal(f)
	fmt.Printf("{\"raft\":%q,%s\n", kind, object[1:])
}

func (n *node) reportStart() {
	hard, last := n.durable, n.last
	event := fields{"id": *id, "term": hard.GetTerm(), "for": nil, "last_index": last, "last_term": must(n.storage.Term(last))}
	if hard.GetVote() != raft.None {
		event["for"] = hard.GetVote()
	}
	emit("start", event)
}

// reportDecisions reports a leader's election and commits, which precede the sync of their Ready.
func (n *node) reportDecisions(rd raft.Ready) {
	status := n.raft.BasicStatus()
	term, commit, oldCommit := status.GetTerm(), status.GetCommit(), n.reportedCommit
	n.reportedCommit = commit
	if status.RaftState != raft.StateLeader {
		return
	}
	// A new leader appends an empty entry.
	if own := slices.IndexFunc(rd.Entries, func(e *pb.Entry) bool { return e.GetTerm() == term }); own >= 0 &&
		rd.SoftState != nil {
		last := rd.Entries[own].GetIndex() - 1
		emit("leader", fields{"term": term, "last_index": last, "last_term": n.termAt(last, rd)})
	}
	if commit > oldCommit {
		// The votes of others can elect a candidate before it has stored its term.
		synced := term == n.durable.GetTerm()
		emit("commit", fields{"index": commit, "term": n.termAt(commit, rd), "leader_term": term, "synced": synced})
	}
}

// termAt also finds entries that the storage does not have yet.
func (n *node) termAt(index uint64, rd raft.Ready) uint64 {
	for _, w := range slices.Backward(slices.Concat(n.writes, []write{{entries: rd.Entries}})) {
		if i := slices.IndexFunc(w.entries, func(e *pb.Entry) bool { return e.GetIndex() == index }); i >= 0 {
			return w.entries[i].GetTerm()
		}
	}
	return must(n.storage.Term(index))
}

func reportVote(old, hard *pb.HardState) {
	term, vote := hard.GetTerm(), hard.GetVote()
	if term != old.GetTerm() {
		emit("term", fields{"term": term})
	}
	if vote != raft.None && (term != old.GetTerm() || vote != old.GetVote()) {
		emit("vote", fields{"term": term, "for": vote})
	}
}

// reportLog needs no truncate event, because a conflicting entry or snapshot implies one.
func reportLog(w write) {
	for _, e := range w.entries {
		emit("append", fields{"index": e.GetIndex(), "term": e.GetTerm(), "hash": crc32.ChecksumIEEE(e.Data)})
	}
}
