//! The hard state, snapshot and log, in a write-ahead log. Only an index of the entries stays in memory.

use crate::wal::{Location, Wal};
use anyhow::{Result, bail};
use protobuf::Message;
use raft::eraftpb::{Entry, HardState, Snapshot};
use raft::{GetEntriesContext, RaftState, Storage, StorageError};
use std::{collections::BTreeMap, path::Path};

enum Record {
    Hard(HardState),
    /// Begins a new file. The next record is the log's base: the last entry that the snapshot replaces.
    Snapshot(Snapshot),
    Entry(Entry),
}

impl Record {
    fn encode(&self) -> Result<Vec<u8>> {
        let (kind, message): (_, &dyn Message) = match self {
            Self::Hard(hard) => (b'h', hard),
            Self::Snapshot(snapshot) => (b's', snapshot),
            Self::Entry(entry) => (b'e', entry),
        };
        let mut bytes = vec![kind];
        message.write_to_vec(&mut bytes)?;
        Ok(bytes)
    }

    fn read(location: &Location) -> Result<Self> {
        Ok(match location.read()?.split_first() {
            Some((b'h', bytes)) => Self::Hard(Message::parse_from_bytes(bytes)?),
            Some((b's', bytes)) => Self::Snapshot(Message::parse_from_bytes(bytes)?),
            Some((b'e', bytes)) => Self::Entry(Message::parse_from_bytes(bytes)?),
            _ => bail!("unknown kind of record"),
        })
    }
}

pub struct Store {
    pub wal: Wal,
    pub hard: HardState,
    pub snapshot: Snapshot,
    /// The term and location of the base and of each entry after it.
    entries: BTreeMap<u64, (u64, Location)>,
}

impl Store {
    pub fn open(directory: &Path) -> Result<Self> {
        let (wal, locations) = Wal::open(&directory.join("wal"))?;
        let mut store = Self { wal, hard: HardState::new(), snapshot: Snapshot::new(), entries: BTreeMap::new() };
        store.update(locations.iter().map(Record::read).collect::<Result<_>>()?, locations);
        if store.entries.is_empty() {
            store.write(vec![Record::Entry(Entry::new())])?;
        }
        Ok(store)
    }

    /// A nonempty snapshot replaces the whole log, durably. Otherwise the caller must sync.
    pub fn save(&mut self, hard: HardState, snapshot: &Snapshot, entries: &[Entry]) -> Result<()> {
        let mut records = Vec::new();
        if !snapshot.is_empty() {
            let base =
                Entry { index: snapshot.get_metadata().index, term: snapshot.get_metadata().term, ..Entry::new() };
            records = vec![Record::Snapshot(snapshot.clone()), Record::Entry(base)];
        }
        records.extend(entries.iter().cloned().map(Record::Entry).chain([Record::Hard(hard)]));
        self.write(records)
    }

    pub fn compact(&mut self, snapshot: Snapshot, tail: u64) -> Result<()> {
        let index = snapshot.get_metadata().index;
        let mut records = vec![Record::Snapshot(snapshot)];
        for (_, (_, location)) in self.entries.range(index.saturating_sub(tail)..) {
            records.push(Record::read(location)?);
        }
        records.push(Record::Hard(HardState { commit: self.hard.commit.max(index), ..self.hard.clone() }));
        self.write(records)
    }

    pub fn base(&self) -> u64 {
        self.entries.first_key_value().map_or(0, |(index, _)| *index)
    }

    fn write(&mut self, records: Vec<Record>) -> Result<()> {
        let bytes = records.iter().map(Record::encode).collect::<Result<Vec<_>>>()?;
        let locations = match records[0] {
            Record::Snapshot(_) => self.wal.replace(&bytes)?,
            _ => self.wal.append(&bytes)?,
        };
        self.update(records, locations);
        Ok(())
    }

    fn update(&mut self, records: Vec<Record>, locations: Vec<Location>) {
        for (record, location) in records.into_iter().zip(locations) {
            match record {
                Record::Hard(hard) => self.hard = hard,
                Record::Snapshot(snapshot) => (self.snapshot, self.entries) = (snapshot, BTreeMap::new()),
                Record::Entry(entry) => {
                    self.entries.split_off(&entry.index);
                    self.entries.insert(entry.index, (entry.term, location));
                }
            }
        }
    }

    fn find(&self, index: u64) -> raft::Result<&(u64, Location)> {
        let error = || if index < self.base() { StorageError::Compacted } else { StorageError::Unavailable };
        Ok(self.entries.get(&index).ok_or_else(error)?)
    }
}

impl Storage for Store {
    fn initial_state(&self) -> raft::Result<RaftState> {
        Ok(RaftState::new(self.hard.clone(), self.snapshot.get_metadata().get_conf_state().clone()))
    }

    fn entries(
        &self,
        low: u64,
        end: u64,
        max: impl Into<Option<u64>>,
        _: GetEntriesContext,
    ) -> raft::Result<Vec<Entry>> {
        if low <= self.base() {
            return Err(StorageError::Compacted.into());
        }
        let (max, mut size, mut entries) = (max.into().unwrap_or(u64::MAX), 0, Vec::new());
        for index in low..end {
            let record = Record::read(&self.find(index)?.1).map_err(|error| StorageError::Other(error.into()))?;
            let Record::Entry(entry) = record else { unreachable!("the index locates only entries") };
            size += u64::from(entry.compute_size());
            if size > max && index > low {
                break;
            }
            entries.push(entry);
        }
        Ok(entries)
    }

    fn term(&self, index: u64) -> raft::Result<u64> {
        Ok(self.find(index)?.0)
    }

    fn first_index(&self) -> raft::Result<u64> {
        Ok(self.base() + 1)
    }

    fn last_index(&self) -> raft::Result<u64> {
        Ok(self.entries.last_key_value().map_or(0, |(index, _)| *index))
    }

    fn snapshot(&self, _request_index: u64, _to: u64) -> raft::Result<Snapshot> {
        Ok(self.snapshot.clone())
    }
}
