//! A key-value server on openraft, for tests with ordeal.

mod events;
mod flags;
mod http;
mod kv;
mod log;
mod machine;
mod network;
mod wal;

use anyhow::{Result, bail};
use flags::Flags;
use http::{Request, Response};
use machine::Machine;
use openraft::async_runtime::WatchReceiver;
use openraft::errors::{ClientWriteError, LinearizableReadError, RaftError};
use openraft::{BasicNode, ChangeMembers, Config, LogIdOptionExt, ReadPolicy, ServerState, SnapshotPolicy};
use serde_json::json;
use std::{collections::BTreeMap, fmt, sync::Arc, time::Duration};
use tokio::{runtime, time::timeout};

// The default LeaderId allows several leaders in one term, which ordeal would report as a violation.
openraft::declare_raft_types!(
    pub Types: D = kv::Put, R = bool, LeaderId = openraft::impls::leader_id_std::LeaderId<u64, u64>
);

type Raft = openraft::Raft<Types, Machine>;

impl fmt::Display for kv::Put {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        write!(f, "put {}", self.key)
    }
}

fn main() -> Result<()> {
    tracing_subscriber::fmt().with_writer(std::io::stderr).init();
    runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build()?.block_on(run(Flags::parse()?))
}

async fn run(flags: Flags) -> Result<()> {
    let config = Config {
        heartbeat_interval: flags.election_timeout_ms / 3,
        election_timeout_min: flags.election_timeout_ms,
        election_timeout_max: flags.election_timeout_ms * 2,
        enable_pre_vote: Some(!flags.no_pre_vote),
        // Without this, a leader that can send but not receive prevents elections forever.
        quorum_loss_probe_interval: Some(flags.election_timeout_ms * 4),
        snapshot_policy: SnapshotPolicy::LogsSinceLast(flags.snapshot_entries),
        max_in_snapshot_log_to_keep: flags.log_tail,
        max_payload_entries: flags.batch_entries,
        ..Config::default()
    };
    let machine = Machine::open(&flags.data)?;
    let log = log::Log::open(&flags, machine.clone())?;
    let network = network::Network { max_inflight: flags.max_inflight };
    let raft = Raft::new(flags.id, Arc::new(config), network, log, machine.clone()).await?;
    if !flags.join && !raft.is_initialized().await? {
        let members = flags.cluster.iter().map(|(id, address)| (*id, BasicNode::new(address)));
        raft.initialize(members.collect::<BTreeMap<_, _>>()).await?;
    }
    tokio::spawn(network::listen(tokio::net::TcpListener::bind(flags.cluster[&flags.id]).await?, raft.clone()));

    let (runtime, wait) = (runtime::Handle::current(), raft.wait(None));
    http::spawn(std::net::TcpListener::bind(flags.http)?, move |request| {
        runtime.block_on(async { timeout(Duration::from_secs(5), handle(&raft, &machine, request)).await? })
    });
    // openraft stops after a storage error, and only a restart recovers from that.
    let error = wait.metrics(|metrics| metrics.running_state.is_err(), "a fatal error").await;
    eprintln!("openraft has stopped: {:?}", error.map(|metrics| metrics.running_state));
    std::process::exit(1) // Returning would drop the runtime while the HTTP threads still use it.
}

async fn handle(raft: &Raft, machine: &Machine, request: Request) -> Result<Response> {
    let written = match request {
        Request::Status => return Ok(Response::Text(status(raft, machine).to_string())),
        Request::Get(key) => {
            return match raft.ensure_linearizable(ReadPolicy::ReadIndex).await {
                Ok(_) => Ok(machine.state().kv.get(&key).map_or(Response::Absent, Response::Text)),
                Err(RaftError::APIError(LinearizableReadError::ForwardToLeader(_))) => Ok(Response::NotLeader),
                Err(error) => bail!(error),
            };
        }
        Request::Put(put) => match raft.client_write(put).await {
            // RaftError::forward_to_leader() would also match LogEntryDiscarded, whose entry may still commit.
            Err(RaftError::APIError(ClientWriteError::ForwardToLeader(_))) => return Ok(Response::NotLeader),
            result => result?,
        },
        _ if !raft.is_leader() => return Ok(Response::NotLeader),
        Request::AddLearner(id, address) => raft.add_learner(id, BasicNode::new(address), false).await?,
        Request::Promote(id) => raft.change_membership(ChangeMembers::AddVoterIds([id].into()), false).await?,
        Request::Remove(id) if raft.voter_ids().any(|voter| voter == id) => {
            raft.change_membership(ChangeMembers::RemoveVoters([id].into()), false).await?
        }
        Request::Remove(id) => raft.change_membership(ChangeMembers::RemoveNodes([id].into()), false).await?,
        Request::Transfer(id) => {
            raft.trigger().transfer_leader(id).await?;
            return Ok(Response::Done);
        }
    };
    Ok(if written.data { Response::Done } else { Response::Mismatch })
}

fn status(raft: &Raft, machine: &Machine) -> serde_json::Value {
    let metrics = raft.metrics().borrow_watched().clone();
    let term = metrics.vote.leader_id.term; // Unlike current_term, this term is durable.
    let role = match metrics.state {
        ServerState::Leader if term == metrics.current_term => "leader",
        ServerState::Leader | ServerState::Candidate => "candidate",
        ServerState::Learner => "learner",
        _ => "follower",
    };
    let config = metrics.membership_config;
    let votes = |id| config.voter_ids().any(|voter| voter == id);
    let members = config.nodes().map(|(id, node)| json!({"id": id, "address": node.addr, "voter": votes(*id)}));
    let state = machine.state();
    let applied = state.meta.last_log_id.index().unwrap_or(0);
    json!({
        "role": role,
        "term": term,
        "applied_index": applied,
        "state_hash": state.kv.hash(),
        // The metrics can lag behind the state machine.
        "commit_index": metrics.local_committed.index().unwrap_or(0).max(applied),
        "last_log_index": metrics.last_log_index.unwrap_or(0).max(applied),
        "log_base": metrics.purged.index().unwrap_or(0),
        "members": members.collect::<Vec<_>>(),
    })
}
