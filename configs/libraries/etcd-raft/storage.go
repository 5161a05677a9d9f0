package main

import (
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

var bucket, hardStateKey, snapshotKey = []byte("raft"), []byte("hard-state"), []byte("snapshot")

func entryKey(index uint64) []byte { return binary.BigEndian.AppendUint64(nil, index) }

// storage serves the library from memory. A bbolt file holds the hard state, the last snapshot
// and the entries after it, so that one transaction stores a Ready atomically.
type storage struct {
	*raft.MemoryStorage
	db            *bolt.DB
	hard          *pb.HardState
	snapshotIndex uint64
}

func openStorage(path string) *storage {
	check(os.MkdirAll(path, 0o700))
	file := filepath.Join(path, "raft.db")
	if _, err := os.Stat(file); errors.Is(err, os.ErrNotExist) {
		// bbolt cannot recover from a power failure while it initializes a file.
		check(os.RemoveAll(file + ".new"))
		check(must(bolt.Open(file+".new", 0o600, nil)).Close())
		check(os.Rename(file+".new", file))
	}
	dir := must(os.Open(path))
	defer dir.Close()
	check(dir.Sync())

	s := &storage{MemoryStorage: raft.NewMemoryStorage(), db: must(bolt.Open(file, 0o600, nil)), hard: &pb.HardState{}}
	// A write transaction also syncs what a killed process has left in the page cache.
	s.update(func(b *bolt.Bucket) {
		snapshot := &pb.Snapshot{}
		check(proto.Unmarshal(b.Get(hardStateKey), s.hard))
		check(proto.Unmarshal(b.Get(snapshotKey), snapshot))
		check(s.ApplySnapshot(snapshot))
		s.snapshotIndex = snapshot.GetMetadata().GetIndex()
		for i := s.snapshotIndex + 1; b.Get(entryKey(i)) != nil; i++ {
			entry := &pb.Entry{}
			check(proto.Unmarshal(b.Get(entryKey(i)), entry))
			check(s.Append([]*pb.Entry{entry}))
		}
	})
	return s
}

func (s *storage) save(rd raft.Ready) {
	if !raft.IsEmptyHardState(rd.HardState) {
		s.hard = rd.HardState
	}
	if !rd.MustSync && raft.IsEmptySnap(rd.Snapshot) {
		return // A new commit index can wait for the next transaction.
	}
	s.update(func(b *bolt.Bucket) {
		if !raft.IsEmptySnap(rd.Snapshot) {
			s.putSnapshot(b, rd.Snapshot, must(s.LastIndex()))
			check(s.ApplySnapshot(rd.Snapshot))
		}
		if len(rd.Entries) > 0 {
			deleteEntries(b, rd.Entries[0].GetIndex(), must(s.LastIndex()))
		}
		for _, entry := range rd.Entries {
			check(b.Put(entryKey(entry.GetIndex()), must(proto.Marshal(entry))))
		}
		check(s.Append(rd.Entries))
	})
}

// takeSnapshot keeps tail entries before the snapshot in memory, for followers that lag slightly.
func (s *storage) takeSnapshot(index, tail uint64, conf *pb.ConfState, data []byte) {
	s.update(func(b *bolt.Bucket) { s.putSnapshot(b, must(s.CreateSnapshot(index, conf, data)), index) })
	if index >= must(s.FirstIndex())+tail {
		check(s.Compact(index - tail))
	}
}

func (s *storage) putSnapshot(b *bolt.Bucket, snapshot *pb.Snapshot, lastObsolete uint64) {
	deleteEntries(b, s.snapshotIndex+1, lastObsolete)
	check(b.Put(snapshotKey, must(proto.Marshal(snapshot))))
	s.snapshotIndex = snapshot.GetMetadata().GetIndex()
}

// update always stores the hard state, because the library rejects a commit index before the snapshot.
func (s *storage) update(change func(*bolt.Bucket)) {
	check(s.db.Update(func(tx *bolt.Tx) error {
		b := must(tx.CreateBucketIfNotExists(bucket))
		change(b)
		return b.Put(hardStateKey, must(proto.Marshal(s.hard)))
	}))
	check(s.SetHardState(s.hard))
}

func deleteEntries(b *bolt.Bucket, first, last uint64) {
	for i := first; i <= last; i++ {
		check(b.Delete(entryKey(i)))
	}
}
