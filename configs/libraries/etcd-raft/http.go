package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

type result struct {
	code int
	body string
}

// request holds the parameters of any client request.
type request struct {
	Value, Address string
	Expected       *string
	id, member     uint64
	key            string
}

func (n *node) routes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /kv/{key}", n.handler(func(r request) error { return n.startRead(r.id, r.key) }))
	mux.Handle("PUT /kv/{key}", n.handler(func(r request) error {
		return n.raft.Propose(must(json.Marshal(command{r.id, r.key, r.Value, r.Expected})))
	}))
	mux.Handle("PUT /members/{id}", n.changeHandler(pb.ConfChangeAddLearnerNode))
	mux.Handle("POST /members/{id}/promote", n.changeHandler(pb.ConfChangeAddNode))
	mux.Handle("DELETE /members/{id}", n.changeHandler(pb.ConfChangeRemoveNode))
	mux.Handle("POST /leader/{id}", n.handler(func(r request) error {
		n.raft.TransferLeader(r.member) // The library does not report the outcome.
		n.respond(r.id, http.StatusOK, "")
		return nil
	}))
	mux.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(n.status.Load())
	})
	return mux
}

func (n *node) changeHandler(kind pb.ConfChangeType) http.Handler {
	return n.handler(func(r request) error {
		if r.member == raft.None || kind == pb.ConfChangeAddLearnerNode && r.Address == "" {
			return errors.New("a member needs a positive ID and an address")
		}
		return n.raft.ProposeConfChange(&pb.ConfChange{Id: &r.id, Type: &kind, NodeId: &r.member, Context: []byte(r.Address)})
	})
}

// handler runs start in the node's loop, and waits for a call of respond.
func (n *node) handler(start func(request) error) http.HandlerFunc {
	return func(w http.ResponseWriter, in *http.Request) {
		r := request{id: rand.Uint64(), key: in.PathValue("key")} // A counter would repeat after a restart.
		r.member, _ = strconv.ParseUint(in.PathValue("id"), 10, 64)
		if err := json.NewDecoder(in.Body).Decode(&r); err != nil && err != io.EOF {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		done := make(chan result, 1)
		n.waiting.Store(r.id, done)
		defer n.waiting.Delete(r.id)
		n.tasks <- func() {
			if err := start(r); errors.Is(err, raft.ErrProposalDropped) {
				n.respond(r.id, http.StatusMisdirectedRequest, err.Error())
			} else if err != nil {
				n.respond(r.id, http.StatusInternalServerError, err.Error())
			}
		}
		select {
		case res := <-done:
			w.WriteHeader(res.code)
			fmt.Fprint(w, res.body)
		case <-time.After(timeout):
			http.Error(w, "timed out", http.StatusGatewayTimeout)
		}
	}
}

func (n *node) respond(request uint64, code int, body string) {
	if done, found := n.waiting.LoadAndDelete(request); found {
		done.(chan result) <- result{code, body}
	}
}

var roles = map[raft.StateType]string{
	raft.StateFollower: "follower", raft.StatePreCandidate: "follower",
	raft.StateCandidate: "candidate", raft.StateLeader: "leader",
}

// publishStatus copies the status, so that it remains available while the loop waits for the disk.
func (n *node) publishStatus() {
	members := []fields{}
	for _, m := range slices.Sorted(maps.Keys(n.state.Members)) {
		members = append(members, fields{"id": m, "address": n.state.Members[m], "voter": slices.Contains(n.conf.Voters, m)})
	}
	status := n.raft.BasicStatus()
	if status.RaftState == raft.StateLeader && status.GetTerm() != n.durable.GetTerm() {
		status.RaftState = raft.StateCandidate // The role must fit the reported term.
	}
	n.status.Store(&fields{
		"role": roles[status.RaftState], "term": n.durable.GetTerm(), "members": members,
		"commit_index": status.GetCommit(), "applied_index": n.applied, "state_hash": fmt.Sprint(n.state.Hash),
		"last_log_index": n.last, "log_base": must(n.storage.FirstIndex()) - 1,
	})
}
