//! The log and the vote, in a write-ahead log. Only an index of the entries stays in memory.

use crate::wal::{Location, Syncer, Wal};
use crate::{Types, events::event, flags::Flags, machine::Machine};
use openraft::storage::{IOFlushed, RaftLogStorage};
use openraft::type_config::alias::{EntryOf, LogIdOf, VoteOf};
use openraft::{EntryPayload, LogIdOptionExt, LogState, RaftLogReader};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::io::{Error, Result};
use std::ops::RangeBounds;
use std::sync::{Arc, Mutex, MutexGuard};
use tokio::{sync::oneshot, task::block_in_place};

#[derive(Deserialize, Serialize)]
enum Record {
    Vote(Option<VoteOf<Types>>),
    Commit(Option<LogIdOf<Types>>),
    Purge(LogIdOf<Types>),
    Entry(EntryOf<Types>),
    Truncate(u64),
}

impl Record {
    fn read(location: &Location) -> Result<Self> {
        Ok(serde_json::from_slice(&location.read()?)?)
    }
}

fn encode(records: &[Record]) -> Result<Vec<Vec<u8>>> {
    records.iter().map(|record| Ok(serde_json::to_vec(record)?)).collect()
}

struct Slot {
    id: LogIdOf<Types>,
    location: Location,
    /// For a membership entry: the old voters if the membership is joint, and then the new voters.
    voters: Option<Vec<BTreeSet<u64>>>,
}

#[derive(Default)]
struct Index {
    vote: Option<VoteOf<Types>>,
    committed: Option<LogIdOf<Types>>,
    purged: Option<LogIdOf<Types>>,
    entries: BTreeMap<u64, Slot>,
}

impl Index {
    fn update(&mut self, records: Vec<Record>, locations: Vec<Location>) {
        for (record, location) in records.into_iter().zip(locations) {
            match record {
                Record::Vote(vote) => self.vote = vote,
                Record::Commit(id) => self.committed = id,
                Record::Purge(id) => (self.purged, self.entries) = (Some(id), self.entries.split_off(&(id.index + 1))),
                Record::Truncate(index) => drop(self.entries.split_off(&index)),
                Record::Entry(entry) => {
                    let voters = match entry.payload {
                        EntryPayload::Membership(members) => Some(members.get_joint_config().clone()),
                        _ => None,
                    };
                    self.entries.insert(entry.log_id.index, Slot { id: entry.log_id, location, voters });
                }
            }
        }
    }

    fn last(&self) -> Option<LogIdOf<Types>> {
        self.entries.last_key_value().map(|(_, slot)| slot.id).or(self.purged)
    }

    fn term(&self) -> u64 {
        self.vote.map_or(0, |vote| vote.leader_id.term)
    }
}

#[derive(Clone, Default)]
pub struct Reader(Arc<Mutex<Index>>);

impl Reader {
    fn index(&self) -> MutexGuard<'_, Index> {
        self.0.lock().unwrap()
    }
}

impl RaftLogReader<Types> for Reader {
    async fn try_get_log_entries<R: RangeBounds<u64>>(&mut self, range: R) -> Result<Vec<EntryOf<Types>>> {
        let locations: Vec<_> = self.index().entries.range(range).map(|(_, slot)| slot.location.clone()).collect();
        let read = |location| match Record::read(location)? {
            Record::Entry(entry) => Ok(entry),
            _ => unreachable!("the index locates only entries"),
        };
        block_in_place(|| locations.iter().map(read).collect())
    }

    async fn read_vote(&mut self) -> Result<Option<VoteOf<Types>>> {
        Ok(self.index().vote)
    }
}

// Events omit index 0, where openraft keeps the initial membership.
pub struct Log {
    id: u64,
    sync_appends: bool,
    wal: Wal,
    syncer: Syncer,
    reader: Reader,
    machine: Machine,
    /// The last term that this process has won.
    leader_term: Option<u64>,
}

impl Log {
    pub fn open(flags: &Flags, machine: Machine) -> Result<Self> {
        let (wal, locations) = Wal::open(&flags.data.join("wal"))?;
        let mut index = Index::default();
        index.update(locations.iter().map(Record::read).collect::<Result<_>>()?, locations);
        let last = [machine.saved_id(), index.last()].into_iter().flatten().max_by_key(|id| id.index);
        let (last_index, last_term) = last.map_or((0, 0), |id| (id.index, id.leader_id.term));
        event!("start", "term": index.term(), "last_index": last_index, "last_term": last_term);
        let (&Flags { id, sync_appends, .. }, reader) = (flags, Reader(Arc::new(Mutex::new(index))));
        Ok(Self { id, sync_appends, wal, syncer: Syncer::spawn(), reader, machine, leader_term: None })
    }

    fn write(&mut self, records: Vec<Record>) -> Result<()> {
        let locations = block_in_place(|| self.wal.append(&encode(&records)?))?;
        self.reader.index().update(records, locations);
        Ok(())
    }

    /// Waits for a sync, and thus for the callbacks of all earlier appends.
    async fn sync(&self) -> Result<()> {
        let (sender, receiver) = oneshot::channel();
        self.syncer.request(&self.wal, move |result| drop(sender.send(result)));
        receiver.await.map_err(Error::other)?
    }

    /// Reports the latest membership. The state machine has it if its entry is purged.
    fn report_voters(&self) {
        let (applied, index) = (self.machine.state().meta.last_membership.clone(), self.reader.index());
        let logged = index.entries.range(applied.log_id().next_index()..).rev().find_map(|(_, s)| s.voters.as_ref());
        if let [old @ .., new] = &logged.unwrap_or(applied.membership().get_joint_config())[..] {
            event!("configuration", "voters": new, "old_voters": old.first().unwrap_or(&BTreeSet::new()));
        }
    }
}

impl RaftLogStorage<Types> for Log {
    type LogReader = Reader;

    async fn get_log_state(&mut self) -> Result<LogState<Types>> {
        let index = self.reader.index();
        Ok(LogState { last_purged_log_id: index.purged, last_log_id: index.last() })
    }

    async fn get_log_reader(&mut self) -> Reader {
        self.reader.clone()
    }

    // openraft also stores votes that it has only observed, so network.rs reports the granted votes.
    async fn save_vote(&mut self, vote: &VoteOf<Types>) -> Result<()> {
        let (old_term, term) = (self.reader.index().term(), vote.leader_id.term);
        self.write(vec![Record::Vote(Some(*vote))])?;
        self.sync().await?;
        if term != old_term {
            event!("term", "term": term);
        }
        if vote.committed && vote.leader_id.voted_for == self.id {
            self.leader_term = Some(term);
            self.report_voters();
            event!("leader", "term": term);
        }
        Ok(())
    }

    async fn save_committed(&mut self, id: Option<LogIdOf<Types>>) -> Result<()> {
        // This call can be late, so another leader may have committed any other entry.
        let term = self.reader.index().term();
        if let Some(id) = id.filter(|id| id.leader_id.term == term && self.leader_term == Some(term)) {
            event!("commit", "index": id.index, "term": term, "leader_term": term);
        }
        self.write(vec![Record::Commit(id)]) // A node can learn the commit index again, so no sync is needed.
    }

    async fn read_committed(&mut self) -> Result<Option<LogIdOf<Types>>> {
        Ok(self.reader.index().committed)
    }

    async fn append<I: IntoIterator<Item = EntryOf<Types>>>(&mut self, new: I, done: IOFlushed<Types>) -> Result<()> {
        let entries: Vec<_> = new.into_iter().collect();
        let next = self.reader.index().last().next_index();
        assert!(entries.first().is_none_or(|entry| entry.log_id.index <= next), "the log would lack entry {next}");
        let ids: Vec<_> = entries.iter().map(|entry| entry.log_id).filter(|id| id.index > 0).collect();
        let reconfigures = entries.iter().any(|entry| matches!(entry.payload, EntryPayload::Membership(_)));
        self.write(entries.into_iter().map(Record::Entry).collect())?;
        if reconfigures {
            self.report_voters();
        }
        let finish = move |result: Result<()>| {
            if result.is_ok() {
                for run in ids.chunk_by(|a, b| a.leader_id == b.leader_id) {
                    event!("append", "index": run[0].index, "term": run[0].leader_id.term, "count": run.len());
                }
            }
            done.io_completed(result);
        };
        if self.sync_appends {
            finish(self.sync().await);
        } else {
            self.syncer.request(&self.wal, finish);
        }
        Ok(())
    }

    async fn truncate_after(&mut self, id: Option<LogIdOf<Types>>) -> Result<()> {
        self.write(vec![Record::Truncate(id.next_index())])?;
        self.sync().await?;
        event!("truncate", "index": id.next_index().max(1));
        Ok(())
    }

    async fn purge(&mut self, id: LogIdOf<Types>) -> Result<()> {
        let kept = self.reader.try_get_log_entries(id.index + 1..).await?;
        let Index { vote, committed, .. } = *self.reader.index();
        let mut records = vec![Record::Vote(vote), Record::Commit(committed), Record::Purge(id)];
        records.extend(kept.into_iter().map(Record::Entry));
        let locations = block_in_place(|| self.wal.replace(&encode(&records)?))?;
        self.reader.index().update(records, locations);
        Ok(())
    }
}
