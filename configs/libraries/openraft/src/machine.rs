//! The state machine. Only its snapshot is durable; openraft installs the snapshot after a restart.

use crate::wal::{Location, Wal};
use crate::{Types, events::event, kv::Kv};
use futures_util::{Stream, TryStreamExt};
use openraft::storage::{EntryResponder, RaftStateMachine};
use openraft::type_config::alias::{LogIdOf, SnapshotMetaOf, SnapshotOf, StoredMembershipOf};
use openraft::{EntryPayload, RaftSnapshotBuilder, Snapshot, StoredMembership};
use serde::{Deserialize, Serialize};
use std::sync::{Arc, Mutex, MutexGuard};
use std::{io::Result, path::Path};
use tokio::task::block_in_place;

#[derive(Clone, Default, Deserialize, Serialize)]
pub struct State {
    pub meta: SnapshotMetaOf<Types>,
    pub kv: Kv,
}

impl From<State> for SnapshotOf<Types, Kv> {
    fn from(state: State) -> Self {
        Snapshot { meta: state.meta, snapshot: state.kv }
    }
}

struct Saved {
    file: Wal,
    state: Option<State>,
}

#[derive(Clone)]
pub struct Machine {
    state: Arc<Mutex<State>>,
    saved: Arc<Mutex<Saved>>,
}

impl Machine {
    pub fn open(directory: &Path) -> Result<Self> {
        let (file, records) = Wal::open(&directory.join("snapshot"))?;
        let state = records.first().map(Location::read).transpose()?;
        let state = state.map(|record| serde_json::from_slice(&record)).transpose()?;
        Ok(Self { state: Arc::default(), saved: Arc::new(Mutex::new(Saved { file, state })) })
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }

    pub fn saved_id(&self) -> Option<LogIdOf<Types>> {
        self.saved.lock().unwrap().state.as_ref()?.meta.last_log_id
    }

    fn save(&self, state: &State, origin: &str) -> Result<()> {
        let mut saved = self.saved.lock().unwrap();
        // A build can finish after a newer snapshot from the leader was installed.
        if saved.state.as_ref().is_none_or(|old| old.meta.last_log_id < state.meta.last_log_id) {
            saved.file.replace(&[serde_json::to_vec(state)?])?;
            saved.state = Some(state.clone());
            eprintln!("saved {origin} snapshot");
        }
        Ok(())
    }
}

impl RaftStateMachine<Types> for Machine {
    type SnapshotData = Kv;
    type SnapshotBuilder = Builder;

    async fn applied_state(&mut self) -> Result<(Option<LogIdOf<Types>>, StoredMembershipOf<Types>)> {
        let meta = self.state().meta.clone();
        Ok((meta.last_log_id, meta.last_membership))
    }

    async fn apply<S: Stream<Item = Result<EntryResponder<Types>>> + Unpin>(&mut self, mut entries: S) -> Result<()> {
        while let Some((entry, responder)) = entries.try_next().await? {
            let (id, mut state) = (entry.log_id, self.state());
            let mut matched = true;
            match entry.payload {
                EntryPayload::Blank => {}
                EntryPayload::Normal(put) => matched = state.kv.put(put),
                EntryPayload::Membership(new) => state.meta.last_membership = StoredMembership::new(Some(id), new),
            }
            state.meta.last_log_id = Some(id);
            if id.index > 0 {
                event!("apply", "index": id.index, "term": id.leader_id.term, "hash": state.kv.hash());
            }
            if let Some(responder) = responder {
                responder.send(matched);
            }
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Builder {
        Builder { machine: self.clone(), state: self.state().clone() }
    }

    async fn install_snapshot(&mut self, meta: &SnapshotMetaOf<Types>, kv: Kv) -> Result<()> {
        let state = State { meta: meta.clone(), kv };
        block_in_place(|| self.save(&state, "the leader's"))?;
        if let Some(id) = meta.last_log_id.filter(|id| id.index > 0) {
            event!("snapshot", "index": id.index, "term": id.leader_id.term, "hash": state.kv.hash());
        }
        *self.state() = state;
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> Result<Option<SnapshotOf<Types, Kv>>> {
        Ok(block_in_place(|| self.saved.lock().unwrap().state.clone()).map(Into::into))
    }
}

pub struct Builder {
    machine: Machine,
    state: State,
}

impl RaftSnapshotBuilder<Types> for Builder {
    type SnapshotData = Kv;

    async fn build_snapshot(&mut self) -> Result<SnapshotOf<Types, Kv>> {
        block_in_place(|| self.machine.save(&self.state, "a local"))?;
        Ok(self.state.clone().into())
    }
}
