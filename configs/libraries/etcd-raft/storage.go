package main

import (
	"encoding/binary"
	"errors"
	"os"
	"path/filepath"
	"slices"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

var (
	logBucket, stateBucket    = []byte("log"), []byte("state")
	hardStateKey, snapshotKey = []byte("hard-state"), []byte("snapshot")
)

func entryKey(index uint64) []byte { return binary.BigEndian.AppendUint64(nil, index) }

// write is one change of the storage. Any part may be empty.
type write struct {
	hard      *pb.HardState
	snapshot  *pb.Snapshot
	local     bool // A local snapshot compacts the log, whereas the leader's snapshot replaces it.
	entries   []*pb.Entry
	mustSync  bool
	responses []*pb.Message // To deliver afterwards.
}

// storage implements raft.Storage on a bbolt file, which the library can read during a write.
// The log begins with its base, an entry of which only the index and the term count.
type storage struct {
	db *bolt.DB

	// Only the writer uses these fields.
	hard                      *pb.HardState
	base, last, snapshotIndex uint64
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

	s := &storage{db: must(bolt.Open(file, 0o600, nil))}
	// A write transaction also syncs what a killed process has left in the page cache.
	check(s.db.Update(func(tx *bolt.Tx) error {
		if tx.Bucket(logBucket) == nil {
			must(tx.CreateBucket(stateBucket))
			put(must(tx.CreateBucket(logBucket)), entryKey(0), &pb.Entry{Term: new(uint64(0))})
		}
		return nil
	}))
	s.hard = s.hardState()
	s.base, s.last = s.bounds()
	s.snapshotIndex = must(s.Snapshot()).GetMetadata().GetIndex()
	return s
}

// save stores all writes atomically, with one transaction.
func (s *storage) save(writes ...write) {
	for _, w := range writes {
		if !raft.IsEmptyHardState(w.hard) {
			s.hard = w.hard
		}
	}
	if !slices.ContainsFunc(writes, func(w write) bool { return w.mustSync || !raft.IsEmptySnap(w.snapshot) }) {
		return // A new commit index can wait for the next transaction.
	}
	check(s.db.Update(func(tx *bolt.Tx) error {
		log := tx.Bucket(logBucket)
		for _, w := range writes {
			// A local snapshot can be queued behind a newer one from the leader.
			if w.snapshot.GetMetadata().GetIndex() > s.snapshotIndex {
				put(tx.Bucket(stateBucket), snapshotKey, w.snapshot)
				s.trimLog(log, w.snapshot.Metadata, w.local)
			}
			for _, entry := range w.entries {
				deleteEntries(log, entry.GetIndex(), s.last+1)
				s.last = entry.GetIndex()
				put(log, entryKey(s.last), entry)
			}
		}
		put(tx.Bucket(stateBucket), hardStateKey, s.hard)
		return nil
	}))
}

func (s *storage) trimLog(log *bolt.Bucket, snapshot *pb.SnapshotMetadata, local bool) {
	s.snapshotIndex = snapshot.GetIndex()
	if !local {
		deleteEntries(log, s.base, s.last+1)
		s.base, s.last = s.snapshotIndex, s.snapshotIndex
		put(log, entryKey(s.base), &pb.Entry{Term: snapshot.Term})
	} else if s.snapshotIndex > s.base+*logTail {
		deleteEntries(log, s.base, s.snapshotIndex-*logTail)
		s.base = s.snapshotIndex - *logTail
	}
}

func put(b *bolt.Bucket, key []byte, m proto.Message) { check(b.Put(key, must(proto.Marshal(m)))) }

func deleteEntries(log *bolt.Bucket, first, end uint64) {
	for i := first; i < end; i++ {
		check(log.Delete(entryKey(i)))
	}
}

func (s *storage) hardState() *pb.HardState {
	hard := &pb.HardState{}
	check(s.db.View(func(tx *bolt.Tx) error { return proto.Unmarshal(tx.Bucket(stateBucket).Get(hardStateKey), hard) }))
	return hard
}

func (s *storage) bounds() (base, last uint64) {
	check(s.db.View(func(tx *bolt.Tx) error {
		cursor := tx.Bucket(logBucket).Cursor()
		firstKey, _ := cursor.First()
		lastKey, _ := cursor.Last()
		base, last = binary.BigEndian.Uint64(firstKey), binary.BigEndian.Uint64(lastKey)
		return nil
	}))
	return base, last
}

func readEntry(tx *bolt.Tx, index uint64) (*pb.Entry, error) {
	key, value := tx.Bucket(logBucket).Cursor().Seek(entryKey(index))
	if key == nil {
		return nil, raft.ErrUnavailable
	} else if binary.BigEndian.Uint64(key) > index {
		return nil, raft.ErrCompacted
	}
	entry := &pb.Entry{}
	return entry, proto.Unmarshal(value, entry)
}

func (s *storage) Entries(low, end, maxSize uint64) (entries []*pb.Entry, err error) {
	err = s.db.View(func(tx *bolt.Tx) error {
		if tx.Bucket(logBucket).Get(entryKey(low-1)) == nil {
			return raft.ErrCompacted
		}
		for i, size := low, uint64(0); i < end; i++ {
			entry, err := readEntry(tx, i)
			if size += uint64(proto.Size(entry)); err != nil || size > maxSize && i > low {
				return err
			}
			entries = append(entries, entry)
		}
		return nil
	})
	return entries, err
}

func (s *storage) Term(index uint64) (term uint64, err error) {
	err = s.db.View(func(tx *bolt.Tx) error {
		entry, err := readEntry(tx, index)
		term = entry.GetTerm()
		return err
	})
	return term, err
}

func (s *storage) FirstIndex() (uint64, error) {
	base, _ := s.bounds()
	return base + 1, nil
}

func (s *storage) LastIndex() (uint64, error) {
	_, last := s.bounds()
	return last, nil
}

func (s *storage) Snapshot() (*pb.Snapshot, error) {
	snapshot := &pb.Snapshot{}
	err := s.db.View(func(tx *bolt.Tx) error { return proto.Unmarshal(tx.Bucket(stateBucket).Get(snapshotKey), snapshot) })
	return pb.EnsureSnapshot(snapshot), err
}

func (s *storage) InitialState() (*pb.HardState, *pb.ConfState, error) {
	return s.hardState(), must(s.Snapshot()).Metadata.ConfState, nil
}
