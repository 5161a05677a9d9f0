package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/hashicorp/raft"
)

// statusError is an HTTP status code.
type statusError int

func (e statusError) Error() string { return http.StatusText(int(e)) }

type handler func(http.ResponseWriter, *http.Request) error

func (h handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if err := h(w, r); err != nil {
		code := statusError(http.StatusInternalServerError)
		errors.As(err, &code)
		// These errors precede the append. After ErrLeadershipLost, the entry may still commit.
		if errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrLeadershipTransferInProgress) {
			code = http.StatusMisdirectedRequest
		}
		http.Error(w, err.Error(), int(code))
	}
}

type server struct {
	raft *raft.Raft
	fsm  *fsm
}

func (s *server) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /kv/{key}", handler(s.read))
	mux.Handle("PUT /kv/{key}", handler(s.write))
	mux.Handle("GET /status", handler(s.status))
	mux.Handle("POST /backup", handler(s.backUp))
	mux.Handle("POST /restore", handler(s.restore))
	mux.Handle("PUT /members/{id}", handler(s.addLearner))
	mux.Handle("POST /members/{id}/promote", s.withMember(func(m raft.Server) raft.Future {
		return s.raft.AddVoter(m.ID, m.Address, 0, timeout)
	}))
	mux.Handle("DELETE /members/{id}", s.withMember(func(m raft.Server) raft.Future {
		return s.raft.RemoveServer(m.ID, 0, timeout)
	}))
	mux.Handle("POST /leader/{id}", s.withMember(func(m raft.Server) raft.Future {
		return s.raft.LeadershipTransferToServer(m.ID, m.Address)
	}))
	return mux
}

// prepareReads commits an empty command after each election, because the library hides
// its own no-op and barrier entries from the state machine.
func (s *server) prepareReads() {
	for leader := range s.raft.LeaderCh() {
		if leader {
			s.raft.Apply(nil, 0)
		}
	}
}

// read needs no read index: a leader that has applied an entry of its own term has applied
// every write that a client has seen.
func (s *server) read(w http.ResponseWriter, r *http.Request) error {
	value, term := s.fsm.get(r.PathValue("key"))
	if err := s.raft.VerifyLeader().Error(); err != nil {
		return err
	}
	if term != s.raft.CurrentTerm() {
		if err := s.raft.Apply(nil, timeout).Error(); err != nil {
			return err
		}
		value, _ = s.fsm.get(r.PathValue("key"))
	}
	if value == "" {
		return statusError(http.StatusNotFound)
	}
	fmt.Fprint(w, value)
	return nil
}

func (s *server) write(_ http.ResponseWriter, r *http.Request) error {
	c := command{Key: r.PathValue("key")}
	if json.NewDecoder(r.Body).Decode(&c) != nil {
		return statusError(http.StatusBadRequest)
	}
	data, _ := json.Marshal(c)
	future := s.raft.Apply(data, timeout)
	if err := future.Error(); err != nil {
		return err
	}
	if !future.Response().(bool) {
		return statusError(http.StatusPreconditionFailed)
	}
	return nil
}

// addLearner changes only the address if the server is a member already.
func (s *server) addLearner(_ http.ResponseWriter, r *http.Request) error {
	var body struct{ Address raft.ServerAddress }
	if json.NewDecoder(r.Body).Decode(&body) != nil {
		return statusError(http.StatusBadRequest)
	}
	return s.raft.AddNonvoter(raft.ServerID(r.PathValue("id")), body.Address, 0, timeout).Error()
}

func (s *server) withMember(action func(raft.Server) raft.Future) handler {
	return func(_ http.ResponseWriter, r *http.Request) error {
		for _, m := range s.raft.GetConfiguration().Configuration().Servers {
			if string(m.ID) == r.PathValue("id") {
				return action(m).Error()
			}
		}
		return statusError(http.StatusNotFound)
	}
}

func (s *server) status(w http.ResponseWriter, _ *http.Request) error {
	// The library cannot return the role and the term atomically.
	term, role := s.raft.CurrentTerm(), s.raft.State()
	for term != s.raft.CurrentTerm() {
		term, role = s.raft.CurrentTerm(), s.raft.State()
	}
	members := []fields{}
	for _, m := range s.raft.GetConfiguration().Configuration().Servers {
		members = append(members, fields{"id": m.ID, "address": m.Address, "voter": m.Suffrage == raft.Voter})
	}
	applied, hash := s.fsm.applied()
	base, _ := strconv.ParseUint(s.raft.Stats()["last_snapshot_index"], 10, 64)
	return json.NewEncoder(w).Encode(fields{
		"role": strings.ToLower(role.String()), "term": term, "members": members,
		"applied_index": applied, "state_hash": fmt.Sprint(hash),
		"commit_index":   max(s.raft.CommitIndex(), applied, base), // CommitIndex ignores a loaded snapshot.
		"last_log_index": s.raft.LastIndex(), "log_base": base,
	})
}
