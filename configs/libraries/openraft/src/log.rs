//! The log and the vote: in memory, and recovered from a write-ahead log.

use crate::{Types, events::event, wal::Wal};
use openraft::storage::{IOFlushed, RaftLogStorage};
use openraft::type_config::alias::{EntryOf, LogIdOf, VoteOf};
use openraft::{LogIdOptionExt, LogState, RaftLogReader};
use serde::{Deserialize, Serialize};
use std::sync::{Arc, Mutex, MutexGuard};
use std::{collections::BTreeMap, io::Result, ops::RangeBounds, path::Path};
use tokio::task::block_in_place;

#[derive(Deserialize, Serialize)]
enum Record {
    Checkpoint(State),
    Vote(VoteOf<Types>),
    Commit(Option<LogIdOf<Types>>),
    Append(Vec<EntryOf<Types>>),
    Truncate(u64),
}

#[derive(Clone, Default, Deserialize, Serialize)]
struct State {
    vote: Option<VoteOf<Types>>,
    committed: Option<LogIdOf<Types>>,
    purged: Option<LogIdOf<Types>>,
    entries: BTreeMap<u64, EntryOf<Types>>,
}

#[derive(Clone, Default)]
pub struct Reader(Arc<Mutex<State>>);

impl Reader {
    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap()
    }

    fn update(&self, record: Record) {
        let mut state = self.state();
        match record {
            Record::Checkpoint(checkpoint) => *state = checkpoint,
            Record::Vote(vote) => state.vote = Some(vote),
            Record::Commit(id) => state.committed = id,
            Record::Append(entries) => state.entries.extend(entries.into_iter().map(|e| (e.log_id.index, e))),
            Record::Truncate(index) => drop(state.entries.split_off(&index)),
        }
    }
}

impl RaftLogReader<Types> for Reader {
    async fn try_get_log_entries<R: RangeBounds<u64>>(&mut self, range: R) -> Result<Vec<EntryOf<Types>>> {
        Ok(self.state().entries.range(range).map(|(_, entry)| entry.clone()).collect())
    }

    async fn read_vote(&mut self) -> Result<Option<VoteOf<Types>>> {
        Ok(self.state().vote)
    }
}

pub struct Log {
    id: u64,
    wal: Wal,
    reader: Reader,
}

impl Log {
    pub fn open(id: u64, directory: &Path) -> Result<Self> {
        let (wal, records) = Wal::open(directory.join("wal"))?;
        let reader = Reader::default();
        for record in records {
            reader.update(serde_json::from_slice(&record)?);
        }
        event!("start", "term": reader.state().vote.map_or(0, |vote| vote.leader_id.term));
        Ok(Self { id, wal, reader })
    }

    fn write(&mut self, record: Record) -> Result<()> {
        let bytes = serde_json::to_vec(&record)?;
        block_in_place(|| match record {
            Record::Checkpoint(_) => self.wal.replace(&[bytes]),
            Record::Commit(_) => self.wal.append(&bytes), // A node can learn the commit index again.
            _ => self.wal.append(&bytes).and_then(|()| self.wal.sync()),
        })?;
        self.report(&record);
        self.reader.update(record);
        Ok(())
    }

    // Events omit index 0, where openraft keeps the initial membership.
    fn report(&self, record: &Record) {
        match record {
            // openraft also stores votes that it has only observed, so network.rs reports the granted votes.
            Record::Vote(vote) => {
                if self.reader.state().vote.is_none_or(|old| old.leader_id.term != vote.leader_id.term) {
                    event!("term", "term": vote.leader_id.term);
                }
                if vote.committed && vote.leader_id.voted_for == self.id {
                    event!("leader", "term": vote.leader_id.term);
                }
            }
            Record::Append(entries) => {
                for id in entries.iter().map(|entry| entry.log_id).filter(|id| id.index > 0) {
                    event!("append", "index": id.index, "term": id.leader_id.term);
                }
            }
            Record::Truncate(index) => event!("truncate", "index": index.max(&1)),
            Record::Checkpoint(_) | Record::Commit(_) => {}
        }
    }
}

impl RaftLogStorage<Types> for Log {
    type LogReader = Reader;

    async fn get_log_state(&mut self) -> Result<LogState<Types>> {
        let state = self.reader.state();
        let last = state.entries.last_key_value().map(|(_, entry)| entry.log_id);
        Ok(LogState { last_purged_log_id: state.purged, last_log_id: last.or(state.purged) })
    }

    async fn get_log_reader(&mut self) -> Reader {
        self.reader.clone()
    }

    async fn save_vote(&mut self, vote: &VoteOf<Types>) -> Result<()> {
        self.write(Record::Vote(*vote))
    }

    async fn save_committed(&mut self, id: Option<LogIdOf<Types>>) -> Result<()> {
        self.write(Record::Commit(id))
    }

    async fn read_committed(&mut self) -> Result<Option<LogIdOf<Types>>> {
        Ok(self.reader.state().committed)
    }

    async fn append<I: IntoIterator<Item = EntryOf<Types>>>(&mut self, new: I, done: IOFlushed<Types>) -> Result<()> {
        self.write(Record::Append(new.into_iter().collect()))?;
        done.io_completed(Ok(()));
        Ok(())
    }

    async fn truncate_after(&mut self, id: Option<LogIdOf<Types>>) -> Result<()> {
        self.write(Record::Truncate(id.next_index()))
    }

    async fn purge(&mut self, id: LogIdOf<Types>) -> Result<()> {
        let mut state = self.reader.state().clone();
        state.entries = state.entries.split_off(&(id.index + 1));
        state.purged = Some(id);
        self.write(Record::Checkpoint(state))
    }
}
