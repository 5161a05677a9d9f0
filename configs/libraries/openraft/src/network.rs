//! RPCs between peers, as lines of JSON over TCP.

use crate::{Raft, Types, events::event, kv::Kv, machine::State};
use anyhow::{Result, ensure};
use openraft::errors::{RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::raft::{AppendEntriesRequest, AppendResult, SnapshotResponse, StreamAppendResult};
use openraft::raft::{TransferLeaderRequest, TransferLeaderResponse, VoteRequest, VoteResponse};
use openraft::type_config::alias::{SnapshotOf, VoteOf};
use openraft::{BasicNode, RaftNetworkFactory, RaftNetworkV2, network::RPCOption};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::{io, time::Duration};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

/// openraft's own limit can be less than a heartbeat interval, which a slow disk or network would always exceed.
const TIMEOUT: Duration = Duration::from_secs(2);

#[derive(Deserialize, Serialize)]
enum Rpc {
    Append(AppendEntriesRequest<Types>),
    PreVote(VoteRequest<Types>),
    Vote(VoteRequest<Types>),
    Snapshot(VoteOf<Types>, State),
    Transfer(TransferLeaderRequest<Types>),
}

struct Connection(BufReader<TcpStream>);

impl Connection {
    fn new(stream: TcpStream) -> io::Result<Self> {
        stream.set_nodelay(true)?;
        Ok(Self(BufReader::new(stream)))
    }

    async fn send<T: Serialize>(&mut self, message: T) -> io::Result<()> {
        let line = serde_json::to_string(&message)? + "\n";
        self.0.write_all(line.as_bytes()).await
    }

    async fn receive<T: DeserializeOwned>(&mut self) -> io::Result<T> {
        let mut line = Vec::new();
        self.0.read_until(b'\n', &mut line).await?;
        Ok(serde_json::from_slice(&line)?)
    }
}

pub async fn listen(listener: TcpListener, raft: Raft) {
    loop {
        if let Ok((stream, _)) = listener.accept().await {
            tokio::spawn(serve(stream, raft.clone()));
        }
    }
}

async fn serve(stream: TcpStream, raft: Raft) -> Result<()> {
    let mut peer = Connection::new(stream)?;
    loop {
        let (to, rpc): (u64, Rpc) = peer.receive().await?;
        ensure!(to == *raft.node_id(), "the request is for a former member with this address");
        match rpc {
            Rpc::Append(rpc) => {
                peer.send::<StreamAppendResult<Types>>(raft.append_entries(rpc).await?.map_err(Into::into)).await?
            }
            Rpc::PreVote(rpc) => peer.send(raft.pre_vote(rpc).await?).await?,
            Rpc::Vote(rpc) => peer.send(raft.vote(rpc).await?).await?,
            Rpc::Snapshot(vote, state) => peer.send(raft.install_full_snapshot(vote, state.into()).await?).await?,
            Rpc::Transfer(rpc) => peer.send(raft.handle_transfer_leader(rpc).await?).await?,
        }
    }
}

pub struct Network;

impl RaftNetworkFactory<Types> for Network {
    type Network = Client;

    async fn new_client(&mut self, id: u64, node: &BasicNode) -> Client {
        Client { id, address: node.addr.clone(), idle: None }
    }
}

pub struct Client {
    id: u64,
    address: String,
    idle: Option<Connection>,
}

impl Client {
    async fn call<T: DeserializeOwned>(&mut self, rpc: Rpc) -> Result<T, Unreachable<Types>> {
        let exchange = async {
            // A failed or canceled call drops the connection, so that the next call cannot read its response.
            let mut peer = match self.idle.take() {
                Some(peer) => peer,
                None => Connection::new(TcpStream::connect(&self.address).await?)?,
            };
            peer.send((self.id, rpc)).await?;
            let response = peer.receive().await?;
            self.idle = Some(peer);
            io::Result::Ok(response)
        };
        let result = tokio::time::timeout(TIMEOUT, exchange).await.unwrap_or_else(|error| Err(error.into()));
        result.map_err(|error| Unreachable::new(&error))
    }
}

type Reply<T> = Result<T, RPCError<Types>>;

impl RaftNetworkV2<Types> for Client {
    type SnapshotData = Kv;

    async fn append_entries(&mut self, rpc: AppendEntriesRequest<Types>, _: RPCOption) -> Reply<AppendResult<Types>> {
        Ok(self.call::<StreamAppendResult<Types>>(Rpc::Append(rpc)).await?.map_err(Into::into))
    }

    async fn pre_vote(&mut self, rpc: VoteRequest<Types>, _: RPCOption) -> Reply<VoteResponse<Types>> {
        Ok(self.call(Rpc::PreVote(rpc)).await?)
    }

    async fn vote(&mut self, rpc: VoteRequest<Types>, _: RPCOption) -> Reply<VoteResponse<Types>> {
        let candidate = rpc.vote.leader_id;
        let response: VoteResponse<Types> = self.call(Rpc::Vote(rpc)).await?;
        if response.vote_granted {
            event!("vote", "term": candidate.term, "for": candidate.voted_for, "by": self.id);
        }
        Ok(response)
    }

    async fn full_snapshot(
        &mut self,
        vote: VoteOf<Types>,
        snapshot: SnapshotOf<Types, Kv>,
        _cancel: impl Future<Output = ReplicationClosed> + Send + 'static,
        _: RPCOption,
    ) -> Result<SnapshotResponse<Types>, StreamingError<Types>> {
        Ok(self.call(Rpc::Snapshot(vote, State { meta: snapshot.meta, kv: snapshot.snapshot })).await?)
    }

    async fn transfer_leader(
        &mut self,
        rpc: TransferLeaderRequest<Types>,
        _: RPCOption,
    ) -> Reply<TransferLeaderResponse<Types>> {
        Ok(self.call(Rpc::Transfer(rpc)).await?)
    }
}
