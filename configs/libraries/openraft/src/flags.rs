//! The command line.

use anyhow::{Context, Result, ensure};
use std::{collections::BTreeMap, net::SocketAddr, path::PathBuf};

pub struct Flags {
    pub id: u64,
    pub cluster: BTreeMap<u64, SocketAddr>,
    pub http: SocketAddr,
    pub data: PathBuf,
    pub join: bool,
    pub election_timeout_ms: u64,
    pub snapshot_entries: u64,
}

impl Flags {
    pub fn parse() -> Result<Self> {
        let mut args = pico_args::Arguments::from_env();
        let flags = Self {
            id: args.value_from_str("--id")?,
            cluster: args.value_from_fn("--cluster", |list| list.split(',').map(parse_member).collect())?,
            http: args.value_from_str("--http")?,
            data: args.value_from_str("--data")?,
            join: args.contains("--join"),
            election_timeout_ms: args.opt_value_from_str("--election-timeout-ms")?.unwrap_or(300),
            snapshot_entries: args.opt_value_from_str("--snapshot-entries")?.unwrap_or(5000),
        };
        let unknown = args.finish();
        ensure!(unknown.is_empty(), "unknown arguments: {unknown:?}");
        ensure!(flags.cluster.contains_key(&flags.id), "--cluster has no address for node {}", flags.id);
        ensure!(flags.data.is_dir(), "--data is not a directory: {}", flags.data.display());
        Ok(flags)
    }
}

fn parse_member(member: &str) -> Result<(u64, SocketAddr)> {
    let (id, address) = member.split_once('=').context("expected ID=IP:PORT")?;
    Ok((id.parse()?, address.parse()?))
}
