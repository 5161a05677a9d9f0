//! The command line.

use anyhow::{Context, Result, ensure};
use std::{collections::BTreeMap, net::SocketAddr, path::PathBuf};

#[derive(Clone)]
pub struct Flags {
    pub id: u64,
    pub cluster: BTreeMap<u64, SocketAddr>,
    pub http: SocketAddr,
    pub data: PathBuf,
    pub join: bool,
    /// Shows what the library does on its own after a leader has removed itself.
    pub no_step_down: bool,
    pub no_pre_vote: bool,
    /// Waits for the sync of each append, instead of continuing while another thread syncs.
    pub sync_appends: bool,
    pub election_timeout_ms: u64,
    pub snapshot_entries: u64,
    /// Entries to keep before a snapshot, for followers that lag slightly.
    pub log_tail: u64,
    /// Limits the size of an append request.
    pub batch_bytes: u64,
    /// Limits the append requests that wait for a follower's response.
    pub max_inflight: usize,
}

impl Flags {
    pub fn parse() -> Result<Self> {
        let mut args = pico_args::Arguments::from_env();
        let snapshot_entries = args.opt_value_from_str("--snapshot-entries")?.unwrap_or(5000);
        let flags = Self {
            id: args.value_from_str("--id")?,
            cluster: args.value_from_fn("--cluster", |list| list.split(',').map(parse_member).collect())?,
            http: args.value_from_str("--http")?,
            data: args.value_from_str("--data")?,
            join: args.contains("--join"),
            no_step_down: args.contains("--no-step-down"),
            no_pre_vote: args.contains("--no-pre-vote"),
            sync_appends: args.contains("--sync-appends"),
            election_timeout_ms: args.opt_value_from_str("--election-timeout-ms")?.unwrap_or(300),
            snapshot_entries,
            log_tail: args.opt_value_from_str("--log-tail")?.unwrap_or(snapshot_entries / 5),
            batch_bytes: args.opt_value_from_str("--batch-bytes")?.unwrap_or(1 << 20),
            max_inflight: args.opt_value_from_str("--max-inflight")?.unwrap_or(64),
        };
        let unknown = args.finish();
        ensure!(unknown.is_empty(), "unknown arguments: {unknown:?}");
        ensure!(flags.cluster.contains_key(&flags.id), "--cluster has no address for node {}", flags.id);
        ensure!(flags.batch_bytes > 0 && flags.max_inflight > 0, "--batch-bytes and --max-inflight must be positive");
        ensure!(flags.data.is_dir(), "--data is not a directory: {}", flags.data.display());
        Ok(flags)
    }
}

fn parse_member(member: &str) -> Result<(u64, SocketAddr)> {
    let (id, address) = member.split_once('=').context("expected ID=IP:PORT")?;
    Ok((id.parse()?, address.parse()?))
}
