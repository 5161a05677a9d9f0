//! Drives the RawNode and applies its entries, on one thread.

use crate::http::{Request, Response};
use crate::{events::event, flags::Flags, kv::Kv, network::Network, store::Store};
use anyhow::{Result, ensure};
use protobuf::Message as _;
use raft::{StateRole, prelude::*};
use serde::{Deserialize, Serialize};
use serde_json::json;
use slog::Drain;
use std::{collections::BTreeMap, net::SocketAddr, sync::mpsc::Sender};

pub const ELECTION_TICKS: u32 = 10;

type Reply = Sender<Result<Response>>;

pub enum Input {
    Tick,
    Peer(SocketAddr, Box<Message>),
    Client(Request, Reply),
}

#[derive(Default, Deserialize, Serialize)]
struct State {
    kv: Kv,
    members: BTreeMap<u64, SocketAddr>,
}

impl State {
    fn snapshot(&self, index: u64, term: u64, config: ConfState) -> Result<Snapshot> {
        let metadata = SnapshotMetadata { index, term, conf_state: Some(config).into(), ..Default::default() };
        Ok(Snapshot { data: serde_json::to_vec(self)?.into(), metadata: Some(metadata).into(), ..Default::default() })
    }
}

struct Read {
    key: String,
    /// Set once a quorum has confirmed the leadership.
    index: Option<u64>,
    reply: Reply,
}

pub struct Node {
    raw: RawNode<Store>,
    network: Network,
    state: State,
    snapshot_entries: u64,
    step_down: bool,
    /// By term and index, which identify an entry.
    proposals: BTreeMap<(u64, u64), Reply>,
    reads: BTreeMap<u64, Read>,
    last_read: u64,
}

impl Node {
    pub fn open(flags: &Flags) -> Result<Self> {
        let mut store = Store::open(&flags.data)?;
        if !flags.join && store.base() == 0 {
            // No entry lists the initial members. Starting from a snapshot ensures that a new member learns of them.
            let state = State { members: flags.cluster.clone(), ..State::default() };
            let snapshot = state.snapshot(1, 1, ConfState::from((flags.cluster.keys().copied(), [])))?;
            store.save(HardState { term: 1, commit: 1, ..HardState::new() }, &snapshot, &[])?;
        }
        let config = Config {
            election_tick: ELECTION_TICKS as usize,
            applied: store.base(),
            max_size_per_msg: 1 << 20,
            check_quorum: true,
            pre_vote: true,
            ..Config::new(flags.id)
        };
        let snapshot = store.snapshot.clone();
        let mut node = Self {
            raw: RawNode::new(&config, store, &slog::Logger::root(slog_stdlog::StdLog.fuse(), slog::o!()))?,
            network: Network::new(flags.cluster[&flags.id]),
            state: State::default(),
            snapshot_entries: flags.snapshot_entries,
            step_down: !flags.no_step_down,
            proposals: BTreeMap::new(),
            reads: BTreeMap::new(),
            last_read: 0,
        };
        node.restore(&snapshot)?;
        Ok(node)
    }

    /// An error is fatal.
    pub fn process(&mut self, inputs: impl IntoIterator<Item = Input>) -> Result<()> {
        for input in inputs {
            match input {
                Input::Tick => _ = self.raw.tick(),
                Input::Peer(_, message) if message.to != self.raw.raft.id => {} // For a former member at this address.
                Input::Peer(address, message) => {
                    self.network.addresses.insert(message.from, address);
                    let _ = self.raw.step(*message); // Rejects responses of removed members.
                }
                Input::Client(request, reply) => {
                    if matches!(request, Request::Status) {
                        self.flush()?; // A crash must not undo the reported term.
                    }
                    if let Some(response) = self.handle(request, &reply).transpose() {
                        let _ = reply.send(response);
                    }
                }
            }
        }
        self.flush()
    }

    /// Returns None if the response has to wait for a quorum.
    fn handle(&mut self, request: Request, reply: &Reply) -> Result<Option<Response>> {
        match request {
            Request::Status => return Ok(Some(Response::Text(self.status().to_string()))),
            _ if self.raw.raft.state != StateRole::Leader => return Ok(Some(Response::NotLeader)),
            Request::Get(key) => {
                // The library would silently drop the read.
                ensure!(self.raw.raft.commit_to_current_term(), "the leader has not committed an entry yet");
                self.last_read += 1;
                self.reads.insert(self.last_read, Read { key, index: None, reply: reply.clone() });
                self.raw.read_index(self.last_read.to_le_bytes().into());
                return Ok(None);
            }
            Request::Transfer(id) => {
                self.raw.transfer_leader(id);
                return Ok(Some(Response::Done));
            }
            Request::Put(put) => self.raw.propose(Vec::new(), serde_json::to_vec(&put)?)?,
            Request::AddLearner(id, address) => self.change(ConfChangeType::AddLearnerNode, id, Some(address))?,
            Request::Promote(id) => self.change(ConfChangeType::AddNode, id, None)?,
            Request::Remove(id) => self.change(ConfChangeType::RemoveNode, id, None)?,
        }
        self.proposals.insert((self.raw.raft.term, self.raw.raft.raft_log.last_index()), reply.clone());
        Ok(None)
    }

    fn change(&mut self, change_type: ConfChangeType, node_id: u64, address: Option<SocketAddr>) -> Result<()> {
        // The library would silently replace the change with an empty entry.
        ensure!(!self.raw.raft.has_pending_conf(), "another membership change may be in progress");
        ensure!(self.config().voters != [node_id], "node {node_id} is the only voter");
        match address {
            Some(_) => ensure!(!self.state.members.contains_key(&node_id), "node {node_id} is already a member"),
            None => ensure!(self.state.members.contains_key(&node_id), "node {node_id} is not a member"),
        }
        let change = ConfChange { change_type, node_id, ..ConfChange::new() };
        Ok(self.raw.propose_conf_change(serde_json::to_vec(&address)?, change)?)
    }

    fn flush(&mut self) -> Result<()> {
        while self.raw.has_ready() {
            self.handle_ready()?;
        }
        let applied = self.raw.raft.raft_log.applied;
        self.reads.retain(|_, read| {
            let waits = read.index.is_none_or(|index| index > applied);
            if !waits {
                let _ = read.reply.send(Ok(self.state.kv.get(&read.key).map_or(Response::Absent, Response::Text)));
            }
            waits
        });
        if self.raw.raft.state != StateRole::Leader {
            self.proposals.clear();
            self.reads.clear();
        }
        Ok(())
    }

    fn handle_ready(&mut self) -> Result<()> {
        let mut ready = self.raw.ready();
        let mut snapshots_to = self.send(ready.take_messages());
        if ready.must_sync() {
            let hard = self.raw.raft.hard_state();
            self.raw.mut_store().save(hard, ready.snapshot(), ready.entries())?;
        }
        self.restore(ready.snapshot())?;
        for run in ready.entries().chunk_by(|a, b| a.term == b.term) {
            event!("append", "index": run[0].index, "term": run[0].term, "count": run.len());
        }
        if ready.ss().is_some_and(|soft| soft.raft_state == StateRole::Leader) {
            event!("leader", "term": self.raw.raft.term);
        }
        snapshots_to.extend(self.send(ready.take_persisted_messages()));
        for confirmed in ready.take_read_states() {
            let id = u64::from_le_bytes(confirmed.request_ctx[..].try_into()?);
            self.reads.entry(id).and_modify(|read| read.index = Some(confirmed.index));
        }
        let (number, committed) = (ready.number(), ready.take_committed_entries());
        // Unlike advance(), these calls leave new messages and commits to the next Ready.
        self.raw.advance_append_async(ready);
        self.raw.on_persist_ready(number);
        committed.iter().try_for_each(|entry| self.apply(entry))?;
        self.raw.advance_apply();
        if let Some(last) = committed.last() {
            // A new member rejects a snapshot whose configuration does not include it.
            let reconfigured = committed.iter().any(|entry| entry.entry_type == EntryType::EntryConfChange);
            if reconfigured || last.index - self.raw.store().base() >= self.snapshot_entries {
                let snapshot = self.state.snapshot(last.index, last.term, self.config())?;
                self.raw.mut_store().compact(&snapshot)?;
            }
        }
        for id in snapshots_to {
            // The leader now probes the follower, and sends the snapshot again if it was lost.
            self.raw.report_snapshot(id, SnapshotStatus::Finish);
        }
        Ok(())
    }

    /// Returns the recipients of snapshots.
    fn send(&mut self, messages: Vec<Message>) -> Vec<u64> {
        let snapshots_to = messages.iter().filter(|m| m.msg_type == MessageType::MsgSnapshot).map(|m| m.to).collect();
        messages.into_iter().for_each(|message| self.network.send(message));
        snapshots_to
    }

    fn restore(&mut self, snapshot: &Snapshot) -> Result<()> {
        if !snapshot.is_empty() {
            self.state = serde_json::from_slice(&snapshot.data)?;
            self.network.addresses.extend(&self.state.members);
            let SnapshotMetadata { index, term, .. } = snapshot.get_metadata();
            event!("snapshot", "index": index, "term": term, "hash": self.state.kv.hash());
        }
        Ok(())
    }

    fn apply(&mut self, entry: &Entry) -> Result<()> {
        let mut response = Response::Done;
        if entry.entry_type == EntryType::EntryConfChange {
            let change = ConfChange::parse_from_bytes(&entry.data)?;
            self.raw.apply_conf_change(&change)?;
            if let Some(address) = serde_json::from_slice(&entry.context)? {
                self.state.members.insert(change.node_id, address);
                self.network.addresses.insert(change.node_id, address);
            } else if change.change_type == ConfChangeType::RemoveNode {
                self.state.members.remove(&change.node_id);
                if self.step_down && change.node_id == self.raw.raft.id {
                    // A removed leader would prevent elections: https://github.com/tikv/raft-rs/pull/584
                    let term = self.raw.raft.term;
                    self.raw.raft.become_follower(term, raft::INVALID_ID);
                }
            }
        } else if !entry.data.is_empty() && !self.state.kv.put(serde_json::from_slice(&entry.data)?) {
            response = Response::Mismatch;
        }
        event!("apply", "index": entry.index, "term": entry.term, "hash": self.state.kv.hash());
        if let Some(reply) = self.proposals.remove(&(entry.term, entry.index)) {
            let _ = reply.send(Ok(response));
        }
        Ok(())
    }

    fn config(&self) -> ConfState {
        self.raw.raft.prs().conf().to_conf_state()
    }

    fn status(&self) -> serde_json::Value {
        let (raft, voters) = (&self.raw.raft, self.config().voters);
        let member = |(id, address)| json!({"id": id, "address": address, "voter": voters.contains(id)});
        json!({
            "role": match raft.state {
                StateRole::Leader => "leader",
                StateRole::Candidate | StateRole::PreCandidate => "candidate",
                StateRole::Follower if raft.promotable() => "follower",
                StateRole::Follower => "learner",
            },
            "term": raft.term,
            "commit_index": raft.raft_log.committed,
            "applied_index": raft.raft_log.applied,
            "state_hash": self.state.kv.hash(),
            "last_log_index": raft.raft_log.last_index(),
            "log_base": raft.store().base(),
            "members": self.state.members.iter().map(member).collect::<Vec<_>>(),
        })
    }
}
