package main

import (
	"bytes"
	"encoding/json"
	"net/http"
	"os"

	"github.com/hashicorp/raft"
)

// backUp works only at the leader, whose barrier makes the backup hold every acknowledged write.
func (s *server) backUp(_ http.ResponseWriter, r *http.Request) error {
	if err := s.raft.Barrier(timeout).Error(); err != nil {
		return err
	}
	snapshot, _ := s.fsm.Snapshot()
	snapshot.(*state).Term = 0 // A read must not mistake it for a term of the restored cluster.
	data, _ := json.Marshal(snapshot)
	return os.WriteFile(r.FormValue("file"), data, 0o600)
}

func (s *server) restore(_ http.ResponseWriter, r *http.Request) error {
	data, err := os.ReadFile(r.FormValue("file"))
	if err != nil {
		return err
	}
	var saved state
	if err := json.Unmarshal(data, &saved); err != nil {
		return err
	}
	meta := raft.SnapshotMeta{Version: raft.SnapshotVersionMax, Index: saved.Index, Size: int64(len(data))}
	return s.raft.Restore(&meta, bytes.NewReader(data), timeout)
}
