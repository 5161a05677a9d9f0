//! RPCs between peers, as lines of JSON over TCP.

use crate::{Raft, Types, events::event, kv::Kv, machine::State};
use anyhow::{Result, ensure};
use futures_util::{FutureExt, Stream, StreamExt, future, future::BoxFuture, stream, stream::BoxStream};
use openraft::errors::{RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::{Backoff, NetBackoff, NetSnapshot, NetStreamAppend, NetTransferLeader, NetVote, RPCOption};
use openraft::raft::{AppendEntriesRequest, AppendResult, SnapshotResponse, StreamAppendResult};
use openraft::raft::{TransferLeaderRequest, TransferLeaderResponse, VoteRequest, VoteResponse};
use openraft::type_config::alias::{SnapshotOf, VoteOf};
use openraft::{BasicNode, RaftNetworkFactory};
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use std::{io, pin::pin, time::Duration};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream, tcp::OwnedReadHalf, tcp::OwnedWriteHalf};
use tokio::sync::{Semaphore, mpsc};

/// openraft's own limit can be less than a heartbeat interval, which a slow disk or network would always exceed.
const TIMEOUT: Duration = Duration::from_secs(2);

#[derive(Deserialize, Serialize)]
enum Rpc {
    /// The rest of the connection is a pipeline of append requests. It ends at the first rejection.
    Appends,
    PreVote(VoteRequest<Types>),
    Vote(VoteRequest<Types>),
    Snapshot(VoteOf<Types>, State),
    Transfer(TransferLeaderRequest<Types>),
}

struct Input(BufReader<OwnedReadHalf>);
struct Output(OwnedWriteHalf);

fn split(stream: TcpStream) -> io::Result<(Input, Output)> {
    stream.set_nodelay(true)?;
    let (input, output) = stream.into_split();
    Ok((Input(BufReader::new(input)), Output(output)))
}

impl Input {
    async fn receive<T: DeserializeOwned>(&mut self) -> io::Result<T> {
        let mut line = Vec::new();
        self.0.read_until(b'\n', &mut line).await?;
        Ok(serde_json::from_slice(&line)?)
    }
}

impl Output {
    async fn send<T: Serialize>(&mut self, message: T) -> io::Result<()> {
        let line = serde_json::to_string(&message)? + "\n";
        self.0.write_all(line.as_bytes()).await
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
    let (mut input, mut output) = split(stream)?;
    loop {
        let (to, rpc): (u64, Rpc) = input.receive().await?;
        ensure!(to == *raft.node_id(), "the request is for a former member with this address");
        match rpc {
            Rpc::Appends => break,
            Rpc::PreVote(rpc) => output.send(raft.pre_vote(rpc).await?).await?,
            Rpc::Vote(rpc) => output.send(raft.vote(rpc).await?).await?,
            Rpc::Snapshot(vote, state) => output.send(raft.install_full_snapshot(vote, state.into()).await?).await?,
            Rpc::Transfer(rpc) => output.send(raft.handle_transfer_leader(rpc).await?).await?,
        }
    }
    let requests = stream::unfold(input, |mut input| async { Some((input.receive().await.ok()?, input)) });
    let mut results = pin!(raft.stream_append(requests));
    while let Some(result) = results.next().await {
        output.send::<StreamAppendResult<Types>>(result?.map_err(Into::into)).await?;
    }
    Ok(())
}

pub struct Network {
    pub max_inflight: usize,
}

impl RaftNetworkFactory<Types> for Network {
    type Network = Client;

    async fn new_client(&mut self, id: u64, node: &BasicNode) -> Client {
        Client { id, address: node.addr.clone(), max_inflight: self.max_inflight, idle: None, pipeline: None }
    }
}

pub struct Client {
    id: u64,
    address: String,
    max_inflight: usize,
    idle: Option<(Input, Output)>,
    pipeline: Option<Pipeline>,
}

struct Pipeline {
    input: Input,
    output: Output,
    /// Each request takes a permit, and only its acceptance returns the permit.
    window: Semaphore,
}

async fn limited<T>(exchange: impl Future<Output = io::Result<T>>) -> Result<T, Unreachable<Types>> {
    let result = tokio::time::timeout(TIMEOUT, exchange).await.unwrap_or_else(|error| Err(error.into()));
    result.map_err(|error| Unreachable::new(&error))
}

impl Client {
    async fn call<T: DeserializeOwned>(&mut self, rpc: Rpc) -> io::Result<T> {
        // A failed or canceled call drops the connection, so that the next call cannot read its response.
        let (mut input, mut output) = match self.idle.take() {
            Some(connection) => connection,
            None => split(TcpStream::connect(&self.address).await?)?,
        };
        output.send((self.id, rpc)).await?;
        let response = input.receive().await?;
        self.idle = Some((input, output));
        Ok(response)
    }

    /// Reuses the connection only if the peer has accepted every request on it.
    async fn pipeline(&mut self) -> io::Result<&mut Pipeline> {
        if let Some(old) = self.pipeline.take().filter(|old| old.window.available_permits() == self.max_inflight) {
            return Ok(self.pipeline.insert(old));
        }
        let (input, mut output) = split(TcpStream::connect(&self.address).await?)?;
        output.send((self.id, Rpc::Appends)).await?;
        Ok(self.pipeline.insert(Pipeline { input, output, window: Semaphore::new(self.max_inflight) }))
    }
}

type Reply<T> = Result<T, RPCError<Types>>;
type Replies<'a> = BoxStream<'a, Reply<AppendResult<Types>>>;

impl Pipeline {
    fn run(
        &mut self,
        mut requests: impl Stream<Item = AppendEntriesRequest<Types>> + Send + Unpin + 'static,
    ) -> Replies<'_> {
        let (window, output) = (&self.window, &mut self.output);
        let (sent, unanswered) = mpsc::unbounded_channel();
        let send = async move {
            while let (Ok(permit), Some(request)) = (window.acquire().await, requests.next().await) {
                permit.forget();
                // The receiving half reports a failure, after any responses that have arrived.
                if sent.send(()).is_err() || output.send(request).await.is_err() {
                    break;
                }
            }
        };
        let receive = stream::unfold(Some((&mut self.input, unanswered)), move |state| async move {
            let (input, mut unanswered) = state?;
            unanswered.recv().await?;
            let reply = limited(input.receive::<StreamAppendResult<Types>>()).await;
            let accepted = matches!(reply, Ok(Ok(_)));
            window.add_permits(accepted.into());
            let reply = reply.map(|result| result.map_err(Into::into)).map_err(Into::into);
            Some((reply, accepted.then_some((input, unanswered))))
        });
        // Polling the replies also drives the sending half, so dropping them stops both halves.
        Box::pin(receive.take_until(send.then(|()| future::pending::<()>())))
    }
}

impl NetStreamAppend<Types> for Client {
    fn stream_append<'s, S>(&'s mut self, requests: S, _: RPCOption) -> BoxFuture<'s, Reply<Replies<'s>>>
    where
        S: Stream<Item = AppendEntriesRequest<Types>> + Send + Unpin + 'static,
    {
        Box::pin(async move {
            // openraft backs off by delaying the first request, so connecting earlier would retry without a pause.
            let mut requests = requests.fuse();
            let first = requests.next().await;
            Ok(limited(self.pipeline()).await?.run(stream::iter(first).chain(requests)))
        })
    }
}

impl NetVote<Types> for Client {
    async fn pre_vote(&mut self, rpc: VoteRequest<Types>, _: RPCOption) -> Reply<VoteResponse<Types>> {
        Ok(limited(self.call(Rpc::PreVote(rpc))).await?)
    }

    async fn vote(&mut self, rpc: VoteRequest<Types>, _: RPCOption) -> Reply<VoteResponse<Types>> {
        let candidate = rpc.vote.leader_id;
        let response: VoteResponse<Types> = limited(self.call(Rpc::Vote(rpc))).await?;
        if response.vote_granted {
            event!("vote", "term": candidate.term, "for": candidate.voted_for, "by": self.id);
        }
        Ok(response)
    }
}

impl NetSnapshot<Types> for Client {
    type SnapshotData = Kv;

    async fn full_snapshot(
        &mut self,
        vote: VoteOf<Types>,
        snapshot: SnapshotOf<Types, Kv>,
        _cancel: impl Future<Output = ReplicationClosed> + Send + 'static,
        _: RPCOption,
    ) -> Result<SnapshotResponse<Types>, StreamingError<Types>> {
        Ok(limited(self.call(Rpc::Snapshot(vote, State { meta: snapshot.meta, kv: snapshot.snapshot }))).await?)
    }
}

impl NetTransferLeader<Types> for Client {
    async fn transfer_leader(
        &mut self,
        rpc: TransferLeaderRequest<Types>,
        _: RPCOption,
    ) -> Reply<TransferLeaderResponse<Types>> {
        Ok(limited(self.call(Rpc::Transfer(rpc))).await?)
    }
}

impl NetBackoff<Types> for Client {
    fn backoff(&self) -> Option<Backoff> {
        None // Selects the policy in Config.
    }
}
