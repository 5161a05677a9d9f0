package main

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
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
	hard, last := n.storage.hard, must(n.storage.LastIndex())
	event := fields{"id": *id, "term": hard.GetTerm(), "for": nil, "last_index": last, "last_term": must(n.storage.Term(last))}
	if hard.GetVote() != raft.None {
		event["for"] = hard.GetVote()
	}
	emit("start", event)
}

// reportElection and reportLog compare a stored Ready with the previous hard state and last index.
func (n *node) reportElection(rd raft.Ready, old *pb.HardState, last uint64) {
	term, vote := n.storage.hard.GetTerm(), n.storage.hard.GetVote()
	if term != old.GetTerm() {
		emit("term", fields{"term": term})
	}
	if vote != raft.None && (term != old.GetTerm() || vote != old.GetVote()) {
		emit("vote", fields{"term": term, "for": vote})
	}
	if rd.SoftState != nil && rd.RaftState == raft.StateLeader {
		emit("leader", fields{"term": term, "last_index": last, "last_term": must(n.storage.Term(last))})
	}
}

func (n *node) reportLog(rd raft.Ready, old *pb.HardState, last uint64) {
	if base := rd.Snapshot.GetMetadata().GetIndex(); base > 0 && base < last {
		emit("truncate", fields{"index": base + 1})
	} else if len(rd.Entries) > 0 && rd.Entries[0].GetIndex() <= last {
		emit("truncate", fields{"index": rd.Entries[0].GetIndex()})
	}
	for _, e := range rd.Entries {
		emit("append", fields{"index": e.GetIndex(), "term": e.GetTerm(), "hash": crc32.ChecksumIEEE(e.Data)})
	}
	if commit := n.storage.hard.GetCommit(); commit > old.GetCommit() {
		event := fields{"index": commit, "term": must(n.storage.Term(commit))}
		if n.raft.BasicStatus().RaftState == raft.StateLeader {
			event["leader_term"] = n.storage.hard.GetTerm()
		}
		emit("commit", event)
	}
}
