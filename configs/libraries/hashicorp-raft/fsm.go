package main

import (
	"encoding/json"
	"hash/crc32"
	"io"
	"maps"
	"sync"

	"github.com/hashicorp/raft"
)

type command struct {
	Key, Value string
	Expected   *string
}

type state struct {
	Index, Term uint64 // The last applied entry.
	Hash        uint32
	Values      map[string]string
}

// put returns false if the comparison fails.
func (s *state) put(c command) bool {
	if c.Expected != nil && *c.Expected != s.Values[c.Key] {
		return false
	}
	s.Values[c.Key] = c.Value
	// Chaining takes constant time, and a divergence stays visible after the key is overwritten.
	s.Hash = crc32.Update(s.Hash, crc32.IEEETable, []byte(c.Key+"\x00"+c.Value+"\x00"))
	return true
}

func (s *state) Persist(sink raft.SnapshotSink) error { return json.NewEncoder(sink).Encode(s) }
func (s *state) Release()                             {}

// fsm implements raft.BatchingFSM.
type fsm struct {
	mu    sync.Mutex
	state state
}

func newFSM() *fsm { return &fsm{state: state{Values: map[string]string{}}} }

// ApplyBatch also receives configuration entries. Without them, a membership change would
// block snapshots until the next write.
func (f *fsm) ApplyBatch(entries []*raft.Log) []any {
	results := make([]any, len(entries))
	for i, entry := range entries {
		results[i] = f.Apply(entry)
	}
	return results
}

func (f *fsm) Apply(entry *raft.Log) any {
	f.mu.Lock()
	defer f.mu.Unlock()
	matched := true
	if entry.Type == raft.LogCommand && len(entry.Data) > 0 {
		var c command
		if err := json.Unmarshal(entry.Data, &c); err != nil {
			panic(err)
		}
		matched = f.state.put(c)
	}
	f.state.Index, f.state.Term = entry.Index, entry.Term
	emit("apply", fields{"index": entry.Index, "term": entry.Term, "hash": f.state.Hash})
	return matched
}

func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	frozen := f.state
	frozen.Values = maps.Clone(frozen.Values) // Persist runs concurrently with Apply.
	return &frozen, nil
}

func (f *fsm) Restore(source io.ReadCloser) error {
	var loaded state
	if err := json.NewDecoder(source).Decode(&loaded); err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.state = loaded
	emit("snapshot", fields{"index": loaded.Index, "term": loaded.Term, "hash": loaded.Hash})
	return nil
}

// get also returns the term of the last applied entry.
func (f *fsm) get(key string) (string, uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.state.Values[key], f.state.Term
}

func (f *fsm) applied() (index uint64, hash uint32) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.state.Index, f.state.Hash
}
