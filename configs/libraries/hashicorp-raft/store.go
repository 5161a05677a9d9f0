package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

type fields map[string]any

// emit prints a Raft event with one unbuffered write, so that events stay whole and in order.
func emit(kind string, f fields) {
	f["time"] = time.Now().UTC()
	object, _ := json.Marshal(f)
	fmt.Printf("{\"raft\":%q,%s\n", kind, object[1:])
}

// store wraps the library's stores, and reports what they have synced as Raft events.
type store struct {
	*raftboltdb.BoltStore
	raft.SnapshotStore
	address       string        // Votes name a server by its address.
	candidateTerm atomic.Uint64 // The last term in which this server voted for itself.

	mu            sync.Mutex // Keeps the events in the order of the writes.
	voteTerm      uint64
	snapshotIndex uint64 // Compaction never goes beyond this index.
}

func openStore(path, address string) (*store, error) {
	snapshots, err := raft.NewFileSnapshotStore(path, 2, os.Stderr)
	if err != nil {
		return nil, err
	}
	bolt, err := raftboltdb.NewBoltStore(filepath.Join(path, "raft.db"))
	if err != nil {
		return nil, err
	}
	// Neither store makes its own directory entry durable.
	dir, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	return &store{BoltStore: bolt, SnapshotStore: snapshots, address: address}, dir.Sync()
}

func (s *store) reportStart() error {
	term, err := s.GetUint64([]byte("CurrentTerm"))
	if err != nil && !errors.Is(err, raftboltdb.ErrKeyNotFound) {
		return err
	}
	var last raft.Log
	index, err := s.LastIndex()
	if index > 0 {
		err = s.GetLog(index, &last)
	}
	snapshots, listErr := s.List()
	if err := errors.Join(err, listErr); err != nil {
		return err
	}
	if len(snapshots) > 0 {
		s.snapshotIndex = snapshots[0].Index
	}
	if s.snapshotIndex > last.Index {
		last.Index, last.Term = snapshots[0].Index, snapshots[0].Term
	}
	// The vote is omitted: its term and candidate are separate writes, which a crash can leave unmatched.
	emit("start", fields{"id": s.address, "term": term, "last_index": last.Index, "last_term": last.Term})
	return nil
}

// reportLeader is an observer's filter, because the library calls filters synchronously.
// CurrentTerm would be wrong here: a heartbeat on another goroutine can raise it at any time.
func (s *store) reportLeader(o *raft.Observation) bool {
	if o.Data == raft.Leader {
		emit("leader", fields{"term": s.candidateTerm.Load()})
	}
	return false
}

func (s *store) SetUint64(key []byte, value uint64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	err := s.BoltStore.SetUint64(key, value)
	if err == nil && string(key) == "CurrentTerm" && value > 0 {
		emit("term", fields{"term": value})
	} else if string(key) == "LastVoteTerm" {
		s.voteTerm = value
	}
	return err
}

func (s *store) Set(key, value []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	err := s.BoltStore.Set(key, value)
	if err == nil && string(key) == "LastVoteCand" {
		emit("vote", fields{"term": s.voteTerm, "for": string(value)})
		if string(value) == s.address {
			s.candidateTerm.Store(s.voteTerm)
		}
	}
	return err
}

func (s *store) StoreLogs(entries []*raft.Log) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.BoltStore.StoreLogs(entries); err != nil {
		return err
	}
	for _, e := range entries {
		emit("append", fields{"index": e.Index, "term": e.Term, "hash": crc32.ChecksumIEEE(e.Data)})
	}
	return nil
}

// DeleteRange serves both compaction and truncation. Only truncation is an event.
func (s *store) DeleteRange(first, last uint64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	err := s.BoltStore.DeleteRange(first, last)
	if err == nil && last > s.snapshotIndex {
		emit("truncate", fields{"index": max(first, s.snapshotIndex+1)})
	}
	return err
}

func (s *store) Create(version raft.SnapshotVersion, index, term uint64,
	members raft.Configuration, membersIndex uint64, transport raft.Transport) (raft.SnapshotSink, error) {
	s.mu.Lock()
	s.snapshotIndex = max(s.snapshotIndex, index)
	s.mu.Unlock()
	return s.SnapshotStore.Create(version, index, term, members, membersIndex, transport)
}
