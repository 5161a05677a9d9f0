//! Drives the RawNode and applies its entries, on one thread.

use crate::http::{Request, Response};
use crate::{events::event, flags::Flags, kv::Kv, network::Network, store::Store, wal::Syncer};
use anyhow::{Result, ensure};
use protobuf::Message as _;
use raft::{StateRole, prelude::*};
use serde::{Deserialize, Serialize};
use serde_json::json;
use slog::Drain;
use std::collections::{BTreeMap, VecDeque};
use std::sync::mpsc::{self, Receiver, SyncSender};
use std::{io, net::SocketAddr};

pub const ELECTION_TICKS: u32 = 10;

type Reply = mpsc::Sender<Result<Response>>;

pub enum Input {
    Tick,
    /// Wakes the loop after a sync.
    Synced,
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

/// What remains to be done for a Ready once it is durable, along with all earlier ones.
struct Pending {
    number: u64,
    /// Delivers the result of the sync, if the Ready needs one.
    synced: Option<Receiver<io::Result<()>>>,
    hard: HardState,
    snapshot: Snapshot,
    entries: Vec<Entry>,
    messages: Vec<Message>,
}

pub struct Node {
    flags: Flags,
    raw: RawNode<Store>,
    network: Network,
    state: State,
    syncer: Syncer,
    inputs: SyncSender<Input>,
    pending: VecDeque<Pending>,
    /// The term and the vote that a crash cannot undo.
    durable: HardState,
    reported_commit: u64,
    /// By term and index, which identify an entry.
    proposals: BTreeMap<(u64, u64), Reply>,
    reads: BTreeMap<u64, Read>,
    last_read: u64,
}

impl Node {
    pub fn open(flags: Flags, inputs: SyncSender<Input>) -> Result<Self> {
        let mut store = Store::open(&flags.data)?;
        if !flags.join && store.snapshot.is_empty() {
            // No entry lists the initial members. Starting from a snapshot ensures that a new member learns of them.
            let state = State { members: flags.cluster.clone(), ..State::default() };
            let snapshot = state.snapshot(1, 1, ConfState::from((flags.cluster.keys().copied(), [])))?;
            store.save(HardState { term: 1, commit: 1, ..HardState::new() }, &snapshot, &[])?;
        }
        let (HardState { term, vote, .. }, last) = (&store.hard, store.last_index()?);
        let vote = (*vote != 0).then_some(vote);
        event!("start", "term": term, "for": vote, "last_index": last, "last_term": store.term(last)?);
        let config = Config {
            election_tick: ELECTION_TICKS as usize,
            applied: store.snapshot.get_metadata().index,
            max_size_per_msg: flags.batch_bytes,
            max_committed_size_per_ready: flags.batch_bytes,
            max_inflight_msgs: flags.max_inflight,
            check_quorum: true,
            pre_vote: !flags.no_pre_vote,
            ..Config::new(flags.id)
        };
        let snapshot = store.snapshot.clone();
        let mut node = Self {
            durable: store.hard.clone(),
            reported_commit: store.hard.commit,
            raw: RawNode::new(&config, store, &slog::Logger::root(slog_stdlog::StdLog.fuse(), slog::o!()))?,
            network: Network::new(flags.cluster[&flags.id]),
            state: State::default(),
            syncer: Syncer::spawn(),
            inputs,
            pending: VecDeque::new(),
            proposals: BTreeMap::new(),
            reads: BTreeMap::new(),
            last_read: 0,
            flags,
        };
        node.restore(&snapshot)?;
        Ok(node)
    }

    /// An error is fatal.
    pub fn process(&mut self, inputs: impl IntoIterator<Item = Input>) -> Result<()> {
        for input in inputs {
            match input {
                Input::Tick => _ = self.raw.tick(),
                Input::Synced => {}
                Input::Peer(_, message) if message.to != self.raw.raft.id => {} // For a former member at this address.
                Input::Peer(address, message) => {
                    // A Ready shows only the final state. If it spanned two terms or a snapshot, the events
                    // could omit a vote or an entry that this node acknowledges.
                    if message.term > self.raw.raft.term
                        || matches!(message.msg_type, MessageType::MsgTimeoutNow | MessageType::MsgSnapshot)
                    {
                        self.flush()?;
                    }
                    self.network.addresses.insert(message.from, address);
                    let _ = self.raw.step(*message); // Rejects responses of removed members.
                }
                Input::Client(request, reply) => {
                    if matches!(request, Request::Status) {
                        self.flush()?; // The library may have accepted a snapshot that the state still lacks.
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
        self.finish_pending(false)?;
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
        self.report_decisions(&ready)?;
        for confirmed in ready.take_read_states() {
            let id = u64::from_le_bytes(confirmed.request_ctx[..].try_into()?);
            self.reads.entry(id).and_modify(|read| read.index = Some(confirmed.index));
        }
        let (messages, committed) = (ready.take_messages(), ready.take_committed_entries());
        // An election would panic between a snapshot's Ready and advance_apply(), so a snapshot cannot wait.
        let blocks = self.flags.sync_appends || !ready.snapshot().is_empty();
        self.write(&mut ready)?;
        self.raw.advance_append_async(ready);
        self.send(messages); // A leader replicates while it syncs.
        committed.iter().try_for_each(|entry| self.apply(entry))?;
        self.finish_pending(blocks)?;
        self.raw.advance_apply();
        if let Some(last) = committed.last() {
            // A new member rejects a snapshot whose configuration does not include it.
            let reconfigured = committed.iter().any(|entry| entry.entry_type == EntryType::EntryConfChange);
            let since_snapshot = last.index - self.raw.store().snapshot.get_metadata().index;
            if reconfigured || since_snapshot >= self.flags.snapshot_entries {
                let snapshot = self.state.snapshot(last.index, last.term, self.config())?;
                self.raw.mut_store().compact(snapshot, self.flags.log_tail)?;
                eprintln!("saved a local snapshot");
            }
        }
        Ok(())
    }

    /// Makes the Ready readable from the store, and starts its sync.
    fn write(&mut self, ready: &mut Ready) -> Result<()> {
        let (hard, mut synced) = (self.raw.raft.hard_state(), None);
        if ready.must_sync() {
            self.raw.mut_store().save(hard.clone(), ready.snapshot(), ready.entries())?;
            let ((sender, receiver), inputs) = (mpsc::channel(), self.inputs.clone());
            synced = Some(receiver);
            self.syncer.request(&self.raw.store().wal, move |result| {
                let _ = sender.send(result);
                let _ = inputs.try_send(Input::Synced); // If the queue is full, the loop wakes anyway.
            });
        }
        let (snapshot, entries, messages) =
            (ready.snapshot().clone(), ready.take_entries(), ready.take_persisted_messages());
        self.pending.push_back(Pending { number: ready.number(), synced, hard, snapshot, entries, messages });
        Ok(())
    }

    fn finish_pending(&mut self, blocks: bool) -> Result<()> {
        while let Some(ready) = self.pending.pop_front() {
            if let Some(synced) = &ready.synced {
                let Some(result) = (if blocks { Some(synced.recv()?) } else { synced.try_recv().ok() }) else {
                    self.pending.push_front(ready);
                    break;
                };
                result?;
            }
            let HardState { term, vote, .. } = ready.hard;
            if term != self.durable.term {
                event!("term", "term": term);
            }
            if vote != 0 && (term, vote) != (self.durable.term, self.durable.vote) {
                event!("vote", "term": term, "for": vote);
            }
            self.durable = ready.hard;
            if !ready.snapshot.is_empty() {
                self.restore(&ready.snapshot)?;
                eprintln!("saved the leader's snapshot");
            }
            for run in ready.entries.chunk_by(|a, b| a.term == b.term) {
                event!("append", "index": run[0].index, "term": run[0].term, "count": run.len());
            }
            self.send(ready.messages);
            self.raw.on_persist_ready(ready.number);
        }
        Ok(())
    }

    fn report_decisions(&mut self, ready: &Ready) -> Result<()> {
        let raft = &self.raw.raft;
        let index = raft.raft_log.committed;
        // Votes carry a commit index, so the Ready of an election can contain another leader's commit.
        if ready.ss().is_some_and(|soft| soft.raft_state == StateRole::Leader) {
            event!("leader", "term": raft.term);
        } else if index > self.reported_commit && raft.state == StateRole::Leader {
            event!("commit", "index": index, "term": raft.raft_log.term(index)?, "leader_term": raft.term);
        }
        self.reported_commit = index;
        Ok(())
    }

    fn send(&mut self, messages: Vec<Message>) {
        for message in messages {
            if message.msg_type == MessageType::MsgSnapshot {
                // The leader now probes the follower, and sends the snapshot again if it was lost.
                self.raw.report_snapshot(message.to, SnapshotStatus::Finish);
            }
            self.network.send(message);
        }
    }

    fn restore(&mut self, snapshot: &Snapshot) -> Result<()> {
        if !snapshot.is_empty() {
            self.state = serde_json::from_slice(&snapshot.data)?;
            self.network.addresses.extend(&self.state.members);
            let SnapshotMetadata { index, term, .. } = snapshot.get_metadata();
            event!("snapshot", "index": index, "term": term, "hash": self.state.kv.hash());
            event!("configuration", "voters": snapshot.get_metadata().get_conf_state().voters);
        }
        Ok(())
    }

    fn apply(&mut self, entry: &Entry) -> Result<()> {
        let mut response = Response::Done;
        if entry.entry_type == EntryType::EntryConfChange {
            let change = ConfChange::parse_from_bytes(&entry.data)?;
            let config = self.raw.apply_conf_change(&change)?;
            event!("configuration", "voters": config.voters);
            if let Some(address) = serde_json::from_slice(&entry.context)? {
                self.state.members.insert(change.node_id, address);
                self.network.addresses.insert(change.node_id, address);
            } else if change.change_type == ConfChangeType::RemoveNode {
                self.state.members.remove(&change.node_id);
                if !self.flags.no_step_down && change.node_id == self.raw.raft.id {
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
                StateRole::Leader if raft.term == self.durable.term => "leader",
                StateRole::Leader | StateRole::Candidate | StateRole::PreCandidate => "candidate",
                StateRole::Follower if raft.promotable() => "follower",
                StateRole::Follower => "learner",
            },
            "term": self.durable.term,
            "commit_index": raft.raft_log.committed,
            "applied_index": raft.raft_log.applied,
            "state_hash": self.state.kv.hash(),
            "last_log_index": raft.raft_log.last_index(),
            "log_base": raft.store().base(),
            "members": self.state.members.iter().map(member).collect::<Vec<_>>(),
        })
    }
}
