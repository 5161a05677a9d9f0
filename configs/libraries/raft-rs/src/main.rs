//! A key-value server on raft-rs, for tests with ordeal.

mod events;
mod flags;
mod http;
mod kv;
mod network;
mod node;
mod store;
mod wal;

use anyhow::{Context, Result};
use node::{ELECTION_TICKS, Input, Node};
use std::time::{Duration, Instant};
use std::{net::TcpListener, sync::mpsc};

fn main() -> Result<()> {
    env_logger::init_from_env(env_logger::Env::new().default_filter_or("info"));
    let flags = flags::Flags::parse()?;
    let (sender, inputs) = mpsc::sync_channel(1024);
    let mut node = Node::open(flags.clone(), sender.clone())?;
    network::spawn(TcpListener::bind(flags.cluster[&flags.id])?, sender.clone());
    http::spawn(TcpListener::bind(flags.http)?, move |request| {
        let (reply, response) = mpsc::channel();
        sender.send(Input::Client(request, reply))?;
        response.recv_timeout(Duration::from_secs(5)).context("the request timed out, or the leader stepped down")?
    });

    let tick = Duration::from_millis(flags.election_timeout_ms) / ELECTION_TICKS;
    let mut last_tick = Instant::now();
    loop {
        let first = inputs.recv_timeout(tick.saturating_sub(last_tick.elapsed()));
        // A batch of inputs shares one write.
        node.process(first.into_iter().chain(inputs.try_iter().take(256)))?;
        if last_tick.elapsed() >= tick {
            last_tick = Instant::now();
            node.process([Input::Tick])?;
        }
    }
}
