//! The hard state, snapshot and log: in memory, and recovered from a write-ahead log.

use crate::{events::event, wal::Wal};
use anyhow::Result;
use protobuf::{CodedInputStream, Message};
use raft::eraftpb::{Entry, HardState, Snapshot};
use raft::{GetEntriesContext, RaftState, Storage, StorageError};
use std::path::Path;

pub struct Store {
    wal: Wal,
    pub hard: HardState,
    pub snapshot: Snapshot,
    /// The entries after the snapshot.
    entries: Vec<Entry>,
}

impl Store {
    pub fn open(directory: &Path) -> Result<Self> {
        let (wal, records) = Wal::open(directory.join("wal"))?;
        let mut store = Self { wal, hard: HardState::new(), snapshot: Snapshot::new(), entries: Vec::new() };
        for record in records {
            let mut input = CodedInputStream::from_bytes(&record);
            let (hard, snapshot, mut entries) = (input.read_message()?, input.read_message()?, Vec::new());
            while !input.eof()? {
                entries.push(input.read_message()?);
            }
            store.update(hard, &snapshot, &entries);
        }
        let (HardState { term, vote, .. }, last) = (&store.hard, store.last_index()?);
        let vote = (*vote != 0).then_some(vote);
        event!("start", "term": term, "for": vote, "last_index": last, "last_term": store.term(last)?);
        Ok(store)
    }

    /// Writes one record, so that a crash keeps all or nothing. A nonempty snapshot replaces the whole log.
    pub fn save(&mut self, hard: HardState, snapshot: &Snapshot, entries: &[Entry]) -> Result<()> {
        let mut record = hard.write_length_delimited_to_bytes()?;
        snapshot.write_length_delimited_to_vec(&mut record)?;
        for entry in entries {
            entry.write_length_delimited_to_vec(&mut record)?;
        }
        if snapshot.is_empty() {
            self.wal.append(&record)?;
            self.wal.sync()?;
        } else {
            self.wal.replace(&[record])?;
        }
        if hard.term != self.hard.term {
            event!("term", "term": hard.term);
        }
        if hard.vote != 0 && (hard.term, hard.vote) != (self.hard.term, self.hard.vote) {
            event!("vote", "term": hard.term, "for": hard.vote);
        }
        self.update(hard, snapshot, entries);
        Ok(())
    }

    pub fn compact(&mut self, snapshot: &Snapshot) -> Result<()> {
        let index = snapshot.get_metadata().index;
        let tail = self.entries[self.position(index + 1)..].to_vec();
        self.save(HardState { commit: self.hard.commit.max(index), ..self.hard.clone() }, snapshot, &tail)
    }

    pub fn base(&self) -> u64 {
        self.snapshot.get_metadata().index
    }

    fn position(&self, index: u64) -> usize {
        (index - self.base() - 1) as usize
    }

    fn update(&mut self, hard: HardState, snapshot: &Snapshot, entries: &[Entry]) {
        self.hard = hard;
        if !snapshot.is_empty() {
            self.snapshot = snapshot.clone();
            self.entries.clear();
        }
        if let Some(first) = entries.first() {
            self.entries.splice(self.position(first.index).., entries.iter().cloned());
        }
    }
}

// The library's MemStorage cannot hold the data of a snapshot.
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
        let mut entries = self.entries[self.position(low)..self.position(end)].to_vec();
        raft::util::limit_size(&mut entries, max.into());
        Ok(entries)
    }

    fn term(&self, index: u64) -> raft::Result<u64> {
        match index.checked_sub(self.base()).ok_or(StorageError::Compacted)? {
            0 => Ok(self.snapshot.get_metadata().term),
            _ => Ok(self.entries.get(self.position(index)).ok_or(StorageError::Unavailable)?.term),
        }
    }

    fn first_index(&self) -> raft::Result<u64> {
        Ok(self.base() + 1)
    }

    fn last_index(&self) -> raft::Result<u64> {
        Ok(self.base() + self.entries.len() as u64)
    }

    fn snapshot(&self, _request_index: u64, _to: u64) -> raft::Result<Snapshot> {
        Ok(self.snapshot.clone())
    }
}
